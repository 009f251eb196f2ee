using System.Diagnostics;
using Tenure.Contract;

namespace Tenure.AspNetCore.Tests.Contract;

/// <summary>An HTTP service behind a load balancer keeps what every fence guarantees.</summary>
public sealed class HttpFenceContractTests(BalancedService service) : RemoteFenceContract, IClassFixture<BalancedService>
{
    protected override int Port => service[Scope].Port;

    protected override Task ProvisionAsync(string scope) => FencedDirectory.ProvisionAsync(service.Folder(scope), scope);

    protected override Task<IFencedResource> OpenAsync(string scope) => Task.FromResult<IFencedResource>(new RemoteText(service[scope]));

    protected override Task<IFencedResource> OpenAsync(string scope, int port) =>
        Task.FromResult<IFencedResource>(new RemoteText(new UriBuilder(service[scope]) { Port = port }.Uri));

    protected override ProcessStartInfo Writer(string scope) =>
        new("dotnet", ["exec", typeof(OtherProcess).Assembly.Location, RemoteText.Verb, service[scope].AbsoluteUri]);

    protected override Task RestartAsync() => service.RestartAsync();
}
