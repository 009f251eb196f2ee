using System.Diagnostics;
using System.Text;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Tenure.AspNetCore.Tests.Grpc;
using Tenure.Contract;

namespace Tenure.AspNetCore.Tests.Contract;

/// <summary>A gRPC service with its text in a fenced directory keeps what every fence guarantees.</summary>
[Trait("Category", "Long")] // The same fence as behind HTTP. GrpcFenceTests covers the interceptors.
public sealed class GrpcFenceContractTests : RemoteFenceContract
{
    public const string Verb = "write-with-grpc";

    private const string Text = "text", Highest = "highest";

    private readonly TempFolder _folder = new();
    private WebApplication _server = null!;

    protected override int Port => _server.Address().Port;

    public static Task<int> RunAsync(Uri address, string scope) => FencedWriter.RunAsync(new Client(address, scope));

    public override async Task InitializeAsync() => _server = await WebHost.StartAsync(
        services => services.AddTransient<IFence>(_ => FencedDirectory.Open(_folder[Scope])).AddSingleton(new Service(_folder[Scope]))
            .AddGrpc(grpc => grpc.Interceptors.Add<FenceInterceptor>()),
        application => application.MapGrpcService<Service>(),
        HttpProtocols.Http2);

    public override async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    protected override Task ProvisionAsync(string scope) => FencedDirectory.ProvisionAsync(_folder[scope], scope);

    protected override Task<IFencedResource> OpenAsync(string scope) =>
        Task.FromResult<IFencedResource>(new Client(_server.Address(), scope));

    protected override Task<IFencedResource> OpenAsync(string scope, int port) =>
        Task.FromResult<IFencedResource>(new Client(new UriBuilder(_server.Address()) { Port = port }.Uri, scope));

    protected override ProcessStartInfo Writer(string scope) =>
        new("dotnet", ["exec", typeof(OtherProcess).Assembly.Location, Verb, _server.Address().AbsoluteUri, scope]);

    protected override async Task RestartAsync()
    {
        await _server.DisposeAsync();
        await InitializeAsync();
    }

    private sealed class Service(string folder) : Reports.ReportsBase
    {
        public override async Task<Line> Read(Line request, ServerCallContext context)
        {
            FencedDirectory directory = FencedDirectory.Open(folder);
            if (request.Text == Highest) return new Line { Text = $"{(await directory.GetStatusAsync()).Highest}" };
            return new Line
            {
                Text = File.Exists(Path.Combine(folder, Text)) ? Encoding.UTF8.GetString(await directory.ReadAsync(Text)) : "",
            };
        }

        public override async Task<Line> Write(Line request, ServerCallContext context)
        {
            await FencedDirectory.Open(folder).WriteAsync(Text, Encoding.UTF8.GetBytes(request.Text), context.GetFencingToken());
            return request;
        }
    }

    private sealed class Client(Uri address, string scope) : IFencedResource
    {
        private readonly GrpcChannel _channel = GrpcChannel.ForAddress(address);

        public Task RaiseAsync(FencingToken token) => As(token).ReadAsync(new Line { Text = Highest }).ResponseAsync;

        public Task WriteAsync(string text, FencingToken token) => As(token).WriteAsync(new Line { Text = text }).ResponseAsync;

        public Task<string?> ReadAsync() => ReadAsync(Text);

        public async Task<FenceStatus> GetStatusAsync() =>
            new(scope, await ReadAsync(Highest) is { } token ? FencingToken.Parse(token) : null);

        public ValueTask DisposeAsync()
        {
            _channel.Dispose();
            return ValueTask.CompletedTask;
        }

        private Reports.ReportsClient As(FencingToken token) => new(_channel.Intercept(new FencingTokenInterceptor(token)));

        private async Task<string?> ReadAsync(string what) =>
            await new Reports.ReportsClient(_channel).ReadAsync(new Line { Text = what }) is { Text: not "" and var text } ? text : null;
    }
}
