using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>The list of an election's candidates, in hosts without a dashboard.</summary>
public sealed class CandidateTests
{
    private const string Key = "tenure-replicas";

    private readonly CountingStore _leases = new(), _lists = new();

    [Fact]
    public async Task Only_living_candidates_are_listed_and_nothing_is_written_before_the_first_call()
    {
        bool isDead = false;
        await using Replica leader = await StartAsync("z-leader", Work);
        await Eventually.IsTrueAsync("it leads", () => StatusOf(leader).IsLeader);
        await using Replica waiting = await StartAsync("waiting", Work), stopped = await StartAsync("stopped", Work);
        await using Replica idle = await StartAsync("idle", Work);
        await using Replica observer = await StartAsync("observer", election => Work(election.ObserveOnly()));
        await using Replica crashed =
            await StartAsync("crashed", Work, () => Volatile.Read(ref isDead) ? new IOException("a stand-in for a crash") : null);
        await Eventually.IsTrueAsync("they search for the list", () => _lists.Reads >= 6);
        _lists.Writes.ShouldBe(0);

        (await ListAsync(observer)).ShouldBe(["z-leader leads", "crashed", "idle", "stopped", "waiting"]);

        Volatile.Write(ref isDead, true);
        await stopped.App.StopAsync();
        await idle.App.Services.GetRequiredService<TenureReplica>().TakeOutAsync();
        (await ListAsync(idle)).ShouldBe(["z-leader leads", "waiting"]);
    }

    [Fact]
    public async Task A_host_without_work_is_listed_also_beyond_its_eighth_election()
    {
        await using Replica first = await StartAsync("first", AddOthers);
        await Eventually.IsTrueAsync("it leads", () => StatusOf(first).IsLeader);
        await using Replica second = await StartAsync("second", AddOthers);

        (await ListAsync(second)).ShouldBe(["first leads", "second"]);

        void AddOthers(LeaderElectionBuilder relay)
        {
            for (int number = 0; number < 9; number++)
                Work(relay.Services.AddLeaderElection($"other-{number}").UseRecords((_, name) => _leases.Open(name)));
        }
    }

    private static void Work(LeaderElectionBuilder election) => election.RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));

    private static ILeaderStatus StatusOf(Replica replica) => replica.App.Services.GetRequiredKeyedService<ILeaderStatus>("relay");

    private static async Task<string[]> ListAsync(Replica replica)
    {
        IReadOnlyList<CandidateInfo> candidates = await StatusOf(replica).GetCandidatesAsync();
        candidates.ShouldAllBe(candidate => candidate.Version != "" && candidate.TenureVersion.StartsWith("0.1."));
        return [.. candidates.Select(candidate => candidate.IsLeader ? $"{candidate.CandidateId} leads" : candidate.CandidateId)];
    }

    private Task<Replica> StartAsync(string name, Action<LeaderElectionBuilder> add, Func<Exception?>? error = null) => Replica.StartAsync(
        builder => add(builder.Services.AddLeaderElection("relay").UseRecords((_, record) =>
            record.EndsWith(Key, StringComparison.Ordinal) ? new FailingRecord(_lists.Open(record), error) : _leases.Open(record))),
        map: _ => { },
        name);
}
