using System.Diagnostics;
using System.Net;

namespace Tenure.Peers;

/// <summary>
/// Kills leaders that have a fast takeover. Each row has one election, and each trial adds a standby to it, so every
/// takeover is the first of its process. The rows get their signals in turn.
/// </summary>
internal sealed class CrashComparison(Addresses addresses, int trials)
{
    /// <summary>The standbys connect to their leaders and warm up in this time.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(3);

    /// <summary>The last winner publishes its beacon in this time, which would slow down the next row.</summary>
    private static readonly TimeSpan TimeBetweenRows = TimeSpan.FromMilliseconds(200);

    public static IReadOnlyList<Contender> Contenders { get; } =
    [
        new("tenure serve", "Tenure", c => Contender.TenureAsync(c, OnEtcd(c, c.Addresses.Tenure))),
        new("etcd", "Tenure", c => Contender.TenureAsync(c, OnEtcd(c, [c.Addresses.Etcd]))),
        new("PostgreSQL", "Tenure", c => Contender.TenureAsync(c, PostgresElection.Create(c.Election, c.Database, options: Options()))),
        new("Redis", "Tenure", c => Contender.TenureAsync(
            c, RedisElection.Create(c.Election, new RedisElectionOptions { ConnectionString = c.Addresses.Redis }, Options()))),
        new("PostgreSQL", "DistributedLock", c => Contender.PostgresLockAsync(c, "", lossToken: false)),
    ];

    /// <summary>Returns the results as a Markdown table.</summary>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        List<CandidateProcess> started = [];
        List<double>[] times = [.. Contenders.Select(_ => new List<double>())];
        try
        {
            CandidateProcess[] leaders = await StartAsync(started, cancellationToken);
            await Task.WhenAll(leaders.Select(leader => leader.WaitUntilLeaderAsync(cancellationToken)));
            for (int trial = 0; trial < trials; trial++)
            {
                CandidateProcess[] standbys = await StartAsync(started, cancellationToken);
                Task<long>[] won = [.. standbys.Select(standby => standby.WaitUntilLeaderAsync(cancellationToken))];
                await Task.Delay(SettlingTime, cancellationToken);
                for (int row = 0; row < leaders.Length; row++)
                {
                    if (won[row].IsFaulted) await won[row];
                    if (won[row].IsCompleted) throw new InvalidOperationException($"Row {row + 1}: the standby stopped waiting too early.");
                    long signalled = Stopwatch.GetTimestamp();
                    leaders[row].Send(Signal.Kill);
                    times[row].Add(Stopwatch.GetElapsedTime(signalled, await won[row]).TotalMilliseconds);
                    await Task.Delay(TimeBetweenRows, cancellationToken);
                }

                leaders = standbys;
            }
        }
        finally
        {
            foreach (CandidateProcess process in started) process.Dispose();
        }

        return Markdown.Table(
            $"Milliseconds from SIGKILL until the next leader, in {trials} trials.",
            ["store", "library", "min / median / max", "p95"],
            Contenders.Zip(times, (contender, each) => (string[])
            [
                contender.Store, contender.Name, Markdown.MinMedianMax(each, "0"),
                $"{each.Order().ElementAt((int)Math.Ceiling(0.95 * trials) - 1):0}",
            ]));
    }

    public static LeaderElectionOptions Options() => new() { FastTakeover = true, FastTakeoverEndpoint = new(IPAddress.Loopback, 0) };

    private static LeaderElection OnEtcd(Candidate candidate, string[] endpoints)
    {
        EtcdOptions etcd = new();
        foreach (string endpoint in endpoints) etcd.Endpoints.Add(endpoint);
        return LeaderElection.CreateEtcd(candidate.Election, etcd, Options());
    }

    private async Task<CandidateProcess[]> StartAsync(List<CandidateProcess> started, CancellationToken cancellationToken)
    {
        CandidateProcess[] processes =
            [.. Contenders.Select((_, row) => new CandidateProcess(Contender.All.Count + row, $"crashes-{row}", addresses))];
        started.AddRange(processes);
        await Task.WhenAll(processes.Select(process => process.WaitUntilReadyAsync(cancellationToken)));
        return processes;
    }
}
