using System.Text.Json;

namespace Tenure.Hosting.Tests.Resumption;

/// <summary>One process of <see cref="Program"/>, which reaches each server through a wire of its own.</summary>
internal sealed class Replica : IAsyncDisposable
{
    private readonly Wire _toDatabase;
    private readonly ChildProcess _process;

    public Replica(ReplicaSettings settings, DrillBackend backend)
    {
        Id = settings.Id;
        _toDatabase = new Wire(settings.DatabasePort);
        ToBackend = [.. settings.BackendPorts.Select(port => new Wire(port))];
        int[] ports = [.. ToBackend.Select(wire => wire.Port)];
        string wired = JsonSerializer.Serialize(
            settings with { DatabasePort = _toDatabase.Port, BackendPorts = ports, KubeConfig = backend.WriteKubeConfig(ports[0]) });
        _process = ChildProcess.Start("dotnet", [typeof(Replica).Assembly.Location, wired]);
    }

    public string Id { get; }

    public List<Wire> ToBackend { get; }

    public IEnumerable<string> Log => _process.Output.Lines.Concat(_process.Errors.Lines);

    public bool HasExited => _process.HasExited;

    public Task SendAsync(string request) => _process.WriteLineAsync(request);

    public void Send(Signal signal) => _process.Send(signal);

    /// <summary>Sends a request of <see cref="Clerk"/>, and returns the rest of its response.</summary>
    public async Task<string> RequestAsync(string request)
    {
        await SendAsync(request);
        string response = await _process.Output.WaitForAsync(line => line.StartsWith(request, StringComparison.Ordinal), request);
        return response[request.Length..];
    }

    public void ResetConnections()
    {
        _toDatabase.ResetClients();
        ToBackend.ForEach(wire => wire.ResetClients());
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _toDatabase.Dispose();
        ToBackend.ForEach(wire => wire.Dispose());
    }
}
