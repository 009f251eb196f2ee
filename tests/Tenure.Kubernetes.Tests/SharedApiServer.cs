using Tenure.Kubernetes.Tests.Servers;

namespace Tenure.Kubernetes.Tests;

/// <summary>One server for all tests of a class that harm nothing, started by the first.</summary>
public sealed class SharedApiServer : IAsyncLifetime
{
    private readonly Lazy<Task<ApiServer>> _server = new(ChosenApiServer.StartAsync);

    public Task<ApiServer> Server => _server.Value;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true }) await (await _server.Value).DisposeAsync();
    }
}
