using System.Diagnostics;
using System.Text.Json;

namespace Tenure.Peers;

/// <summary>Controls a <see cref="Candidate"/> from outside.</summary>
internal sealed class CandidateProcess(int contender, string election, Addresses addresses) : IDisposable
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(2);

    private readonly Process _process = Processes.Start(
        "dotnet",
        [typeof(Candidate).Assembly.Location, "candidate", $"{contender}", election,
            JsonSerializer.Serialize(addresses)]);

    private int[] _ids = [];

    public async Task WaitUntilReadyAsync(CancellationToken cancellationToken)
    {
        string line = await ReadLineAsync(cancellationToken);
        _ids = [.. line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).Select(int.Parse)];
    }

    /// <summary>Returns the timestamp at which the candidate reported its win.</summary>
    public async Task<long> WaitUntilLeaderAsync(CancellationToken cancellationToken)
    {
        await ReadLineAsync(cancellationToken);
        return Stopwatch.GetTimestamp();
    }

    /// <summary>Returns false if the resource refused the write.</summary>
    public async Task<bool> WriteAsync(CancellationToken cancellationToken)
    {
        await _process.StandardInput.WriteLineAsync();
        return await ReadLineAsync(cancellationToken) == "accepted";
    }

    public void Send(Signal signal)
    {
        foreach (int id in _ids) Processes.Send(id, signal);
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }

    private async Task<string> ReadLineAsync(CancellationToken cancellationToken)
    {
        Task<string?> line = _process.StandardOutput.ReadLineAsync(cancellationToken).AsTask();
        return await line.WaitAsync(ResponseTimeout, cancellationToken)
            ?? throw new InvalidOperationException($"A candidate of {Contender.At(contender).Name} has exited.");
    }
}
