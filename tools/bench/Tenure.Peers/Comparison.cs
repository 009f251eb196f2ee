using System.Diagnostics;
using Npgsql;

namespace Tenure.Peers;

/// <summary>
/// Kills and pauses the leaders of all contenders. All rows run at the same time on the same servers, so they share the
/// machine's conditions. Each trial has a new election and two new processes.
/// </summary>
internal sealed class Comparison(Addresses addresses, int trials)
{
    /// <summary>Longer than the slowest takeover that is known: DistributedLock's monitoring query of 60 s.</summary>
    private static readonly TimeSpan TakeoverTimeout = TimeSpan.FromSeconds(65);

    /// <summary>The fault comes at a random point of this interval, the longest time between two renewals.</summary>
    private static readonly TimeSpan FaultInterval = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(4);

    /// <summary>Starting a process takes CPU time, which would delay the takeovers of other rows.</summary>
    private readonly SemaphoreSlim _starts = new(Environment.ProcessorCount);

    /// <summary>Returns the results as a Markdown table.</summary>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        string[] rows = await Task.WhenAll(Contender.All.Select((_, index) => RowAsync(index, cancellationToken)));
        return $"""
            Seconds until the next leader, min / median / max of {trials} trials.

            | store | library | SIGKILL | SIGSTOP | late writes accepted |
            | --- | --- | --- | --- | --- |
            {string.Join('\n', rows)}
            """;
    }

    private static string Summary(List<Outcome> outcomes)
    {
        double[] seconds = [.. outcomes.Select(outcome => outcome.Takeover?.TotalSeconds).OfType<double>().Order()];
        string none = $"none in {TakeoverTimeout.TotalSeconds} s";
        if (seconds.Length == 0) return none;
        double median = (seconds[(seconds.Length - 1) / 2] + seconds[seconds.Length / 2]) / 2;
        string times = string.Join(" / ", new[] { seconds[0], median, seconds[^1] }
            .Select(time => time.ToString(time < 1 ? "0.00" : "0.0")));
        return seconds.Length == outcomes.Count ? times : $"{times}; {outcomes.Count - seconds.Length} times {none}";
    }

    private async Task<string> RowAsync(int index, CancellationToken cancellationToken)
    {
        List<Outcome>[] both = await Task.WhenAll(
            TrialsAsync(index, Signal.Kill, cancellationToken), TrialsAsync(index, Signal.Stop, cancellationToken));
        bool[] writes = [.. both[1].Select(outcome => outcome.LateWriteAccepted).OfType<bool>()];
        string late = writes.Length == 0 ? "no new leader" : $"{writes.Count(write => write)} of {writes.Length}";
        Contender contender = Contender.All[index];
        return $"| {contender.Store} | {contender.Name} | {Summary(both[0])} | {Summary(both[1])} | {late} |";
    }

    private async Task<List<Outcome>> TrialsAsync(int index, Signal fault, CancellationToken cancellationToken)
    {
        List<Outcome> outcomes = [];
        for (int trial = 0; trial < trials; trial++)
            outcomes.Add(await TrialAsync(index, $"peers-{index}-{(int)fault}-{trial}", fault, cancellationToken));
        return outcomes;
    }

    private async Task<Outcome> TrialAsync(
        int index, string election, Signal fault, CancellationToken cancellationToken)
    {
        await ProvisionFenceAsync(election, cancellationToken);
        using CandidateProcess leader = await StartAsync(index, election, cancellationToken);
        await leader.WaitUntilLeaderAsync(cancellationToken);
        await ExpectWriteAsync(leader, election, cancellationToken);
        using CandidateProcess standby = await StartAsync(index, election, cancellationToken);
        Task<long> won = standby.WaitUntilLeaderAsync(cancellationToken);
        await Task.Delay(SettlingTime + (FaultInterval * Random.Shared.NextDouble()), cancellationToken);
        if (won.IsFaulted) await won;
        if (won.IsCompleted) throw new InvalidOperationException($"{election}: the standby stopped waiting too early.");

        long signalled = Stopwatch.GetTimestamp();
        leader.Send(fault);
        if (await Task.WhenAny(won, Task.Delay(TakeoverTimeout, cancellationToken)) != won) return new(null, null);
        TimeSpan takeover = Stopwatch.GetElapsedTime(signalled, await won);
        if (fault == Signal.Kill) return new(takeover, null);

        await ExpectWriteAsync(standby, election, cancellationToken);
        leader.Send(Signal.Continue);
        return new(takeover, await leader.WriteAsync(cancellationToken));
    }

    /// <summary>A refusal of the late write means something only if the present leader's write succeeds.</summary>
    private static async Task ExpectWriteAsync(
        CandidateProcess leader, string election, CancellationToken cancellationToken)
    {
        if (!await leader.WriteAsync(cancellationToken))
            throw new InvalidOperationException($"{election}: the present leader's write was refused.");
    }

    private async Task ProvisionFenceAsync(string election, CancellationToken cancellationToken)
    {
        await using NpgsqlConnection connection = new(addresses.Postgres);
        await connection.OpenAsync(cancellationToken);
        await new SqlFence(election).ProvisionAsync(connection, cancellationToken);
    }

    private async Task<CandidateProcess> StartAsync(int index, string election, CancellationToken cancellationToken)
    {
        await _starts.WaitAsync(cancellationToken);
        CandidateProcess? candidate = null;
        try
        {
            candidate = new(index, election, addresses);
            await candidate.WaitUntilReadyAsync(cancellationToken);
            return candidate;
        }
        catch
        {
            candidate?.Dispose();
            throw;
        }
        finally
        {
            _starts.Release();
        }
    }

    /// <param name="Takeover">Null if nobody took over in time.</param>
    /// <param name="LateWriteAccepted">Null if there was no former leader that could write.</param>
    private sealed record Outcome(TimeSpan? Takeover, bool? LateWriteAccepted);
}
