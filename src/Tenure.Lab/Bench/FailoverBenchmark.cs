using System.ComponentModel;
using System.Diagnostics;
using Tenure.Cli;
using Tenure.Cli.Clients;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Lab.Bench;

/// <summary>
/// Measures the longest gap in writes while the leader is replaced. It never signals a process: the user or the user's
/// command stops the leader, or the cluster is asked to move its leadership.
/// </summary>
/// <param name="stop">The shell command that stops the leader, if any.</param>
/// <param name="start">The shell command that brings it back, if any.</param>
/// <param name="settle">How long writes must run before the fault.</param>
/// <param name="timeout">How long to wait for a failover, and for a member to return.</param>
internal sealed class FailoverBenchmark(string? stop, string? start, bool moves, TimeSpan settle, TimeSpan timeout)
{
    public const string LeaderVariable = "TENURE_BENCH_LEADER";

    private const string Scenario = "failover";

    /// <summary>A leader that has handed over may cause a second gap when it exits.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromMilliseconds(300);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    public async Task<List<Measurement[]>> RunAsync(BenchSession session, CancellationToken cancellationToken)
    {
        Measurement[] results = [.. session.Clusters.Select(cluster => new Measurement(Scenario, cluster.Name, isRate: false))];
        await session.InterleaveAsync(Scenario, async index =>
        {
            TimeSpan gap = await RunOnceAsync(session.Clusters[index], session.Progress, cancellationToken);
            results[index].Rounds.Add(gap.TotalMilliseconds);
        });
        return [results];
    }

    /// <summary>Runs a command to its end, even after a cancellation. Its output goes to standard error.</summary>
    private static async Task RunCommandAsync(string flag, string command, MemberView leader, ProgressBar progress)
    {
        progress.Clear();
        ProcessStartInfo shell = new("sh", ["-c", $"exec >&2\n{command}"]) { Environment = { [LeaderVariable] = leader.Response.Url } };
        try
        {
            using Process process = Process.Start(shell)!;
            await process.WaitForExitAsync();
            if (process.ExitCode != 0)
                throw new CommandFailedException($"the command of {flag} exited with {process.ExitCode} for {leader.Response.Url}");
        }
        catch (Win32Exception exception)
        {
            throw new CommandFailedException(
                $"{flag} needs the shell sh; without one, omit --stop and --start, and stop the leader by hand: {exception.Message}");
        }
    }

    /// <summary>A voter without an endpoint may be down, and of two voters none can be spared.</summary>
    private static async Task RequireAllVotersAsync(BenchCluster cluster, ClusterView whole, CancellationToken cancellationToken)
    {
        MemberListResponse list = await cluster.Client.Etcd.MemberListAsync(cancellationToken);
        var voters = list.Members.Where(member => !member.IsLearner).ToList();
        if (voters.Find(voter => whole.Members.All(member => member.Id != voter.ID)) is { } unnamed)
            throw new UsageException($"{cluster.Name} has the voter {unnamed.ID:x} without an endpoint: name all voters");
        if (voters.Count < 3) throw new UsageException($"{cluster.Name} has only two voters, so it has no quorum without its leader");
    }

    private static void Prompt(string text, ProgressBar progress)
    {
        progress.Clear();
        Console.Error.WriteLine($"tenure: {text}");
    }

    private async Task<TimeSpan> RunOnceAsync(BenchCluster cluster, ProgressBar progress, CancellationToken cancellationToken)
    {
        // With a lease, a put that a paused member delivers after the clean-up fails.
        PutRequest put = new() { Key = cluster.Key(0), Lease = await cluster.GrantAsync(1, cancellationToken) };
        while (true)
        {
            ClusterView whole = await WholeViewAsync(cluster, progress, cancellationToken);
            MemberView leader = whole.Leader!;
            NetworkChannel[] followers = [.. whole.Members.Where(member => member.Id != leader.Id).Select(cluster.ChannelOf)];
            if (followers is []) throw new UsageException($"all endpoints of {cluster.Name} are one member: name the followers too");
            if (!moves) await RequireAllVotersAsync(cluster, whole, cancellationToken);
            await using WriteProbe probe = new(followers, put);
            await UntilAsync(() => probe.IsWriting, "no write succeeded", probe, cancellationToken);
            // The random part keeps the fault from always coming at the same time after a heartbeat.
            await Task.Delay(settle + TimeSpan.FromMilliseconds(Random.Shared.Next(100)), cancellationToken);
            ClusterView view = await cluster.ViewAsync(cancellationToken);
            if (view.Leader?.Id != leader.Id || view.Members.Count < whole.Members.Count) continue;

            probe.Arm(view.Leader.Response.Status!.RaftTerm);
            try
            {
                if (moves) await LeaderTransfer.RunAsync(cluster.Client, view, to: null, BenchCluster.Timeout, cancellationToken);
                else if (stop is not null) await RunCommandAsync("--stop", stop, leader, progress);
                else Prompt($"stop the leader now: {leader.Response.Url}", progress);
                await UntilAsync(() => probe.HasRecovered, "no write succeeded with a new leader", probe, cancellationToken);
                await Task.Delay(Aftermath, cancellationToken);
                long end = Stopwatch.GetTimestamp();
                await UntilAsync(() => probe.HasSucceededSince(end), "no further write succeeded", probe, cancellationToken);
                return probe.LongestGap();
            }
            finally
            {
                if (start is not null) await RunCommandAsync("--start", start, leader, progress);
            }
        }
    }

    /// <summary>Waits until all endpoints follow one of them. Stopping a second member could cost the quorum.</summary>
    private async Task<ClusterView> WholeViewAsync(BenchCluster cluster, ProgressBar progress, CancellationToken cancellationToken)
    {
        bool hasPrompted = start is not null;
        for (long began = Stopwatch.GetTimestamp(); ; await Task.Delay(PollInterval, cancellationToken))
        {
            ClusterView view = await cluster.ViewAsync(cancellationToken);
            string[] missing = [.. cluster.Client.Endpoints.Except(view.Members.Select(member => member.Response.Url))];
            if (missing is [] && view.Leader is { } leader && view.Members.All(member => member.Response.Status!.Leader == leader.Id))
                return view;
            string expected = missing is [] ? "a leader among the endpoints" : $"the voter at {string.Join(", ", missing)}";
            if (Stopwatch.GetElapsedTime(began) > timeout)
                throw new CommandFailedException($"waited {timeout.TotalSeconds} s for {expected}");
            if (!hasPrompted) Prompt($"waiting for {expected}", progress);
            hasPrompted = true;
        }
    }

    private async Task UntilAsync(Func<bool> condition, string failure, WriteProbe probe, CancellationToken cancellationToken)
    {
        for (long began = Stopwatch.GetTimestamp(); !condition(); await Task.Delay(PollInterval, cancellationToken))
        {
            if (probe.LastError is { IsTransient: false } refusal && !probe.IsWriting) throw refusal;
            if (Stopwatch.GetElapsedTime(began) > timeout)
                throw new CommandFailedException(
                    $"{failure} within {timeout.TotalSeconds} s{(probe.LastError is { } last ? $"; {last.Message}" : "")}");
        }
    }
}
