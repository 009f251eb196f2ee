using Tenure.Etcd;
using Tenure.Testing.Elections;
using Tenure.Tests.Fences;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Tests.Etcd;

/// <summary>What happens on a real etcd between two requests of one candidate.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class BetweenTwoPollsTests(FencedKeysOnEtcdTests.Server shared) : InterposedEtcdTestBase(shared)
{
    /// <summary>Before 3.4.36 and 3.5.18 etcd tells no watch of a deletion at its first revision, once that is compacted.</summary>
    [SkippableFact]
    public async Task A_leader_that_goes_and_is_compacted_away_before_the_watch_begins_is_followed()
    {
        Leadership first = await CampaignAsync(Candidate(Direct, "first"));
        Channel.BeforeWatch = async watch =>
        {
            if (!IsOfOneKey(watch)) return;
            Channel.BeforeWatch = null;
            await first.ResignAsync();
            string revision = (await Direct.Etcdctl.RunAsync("get", "--write-out", "fields", "none"))
                .First(line => line.StartsWith("\"Revision\"", StringComparison.Ordinal));
            await Direct.Etcdctl.RunAsync("compact", "--physical", revision.Split(' ')[^1]);
        };
        using LeaderElection second = Own(Election);

        await using Leadership next = await CampaignAsync(second);

        next.Token.ShouldBeGreaterThan(first.Token);
    }

    /// <summary>
    /// The key is there at both looks, but another key of the same name: a put that was tried twice, and carried out
    /// late.
    /// </summary>
    [SkippableFact]
    public async Task A_former_leader_whose_key_has_come_back_is_notified_that_another_one_leads()
    {
        TaskCompletionSource<Leadership> passedOn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Channel.BeforeWatch = async watch =>
        {
            if (!IsOfOneKey(watch)) return;
            Channel.BeforeWatch = null;
            string key = (await Direct.KeysAsync(Election)).Single();
            await Direct.Etcdctl.RunAsync("del", key);
            passedOn.SetResult(await CampaignAsync(Candidate(Direct, "next", Deadline)));
            await Direct.Etcdctl.RunAsync("put", "--lease", EtcdCoordinator.LeaseOf(key), key, "former");
        };
        // No renewal is due, which could notice the missing key before the watch does.
        using LeaderElection election = LeaderElection.CreateEtcd(
            Election, Cluster, new LeaderElectionOptions { LeaseDuration = TimeSpan.FromMinutes(10) });

        await using Leadership former = await CampaignAsync(election);
        await using Leadership next = await passedOn.Task.WaitAsync(Deadline);
        await LostAsync(former);

        former.LossReason.ShouldBe(LossReason.Removed);
        next.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_put_that_is_retried_while_its_first_response_is_on_its_way_counts_once(bool isCarriedOutAtOnce)
    {
        using LeaderElection other = Own(Election + "-other"), election = Own(Election);
        await using Leadership sharesTheLease = await CampaignAsync(other);
        Func<Task>? late = null;
        Channel.Around = async (request, carryOut) =>
        {
            if (late is not null || request is not TxnRequest)
            {
                await carryOut();
                return;
            }

            late = isCarriedOutAtOnce ? () => Task.CompletedTask : carryOut;
            if (isCarriedOutAtOnce) await carryOut();
            throw new EtcdException(new GrpcStatus(GrpcStatusCode.DeadlineExceeded, "the answer is on its way"), "etcd");
        };

        Leadership first = await CampaignAsync(election);
        (await election.GetLeaderAsync()).ShouldNotBeNull().TokenNumber.ShouldBe(first.Token.Number);
        await first.ResignAsync();
        await late!();

        await using Leadership next = await CampaignAsync(Candidate(Direct, "next"));
        next.Token.ShouldBeGreaterThan(first.Token);
    }

    /// <summary>A candidate that reaches etcd by the interposed channel.</summary>
    private LeaderElection Own(string name) =>
        LeaderElection.CreateEtcd(name, Cluster, new LeaderElectionOptions { LeaseDuration = Lease });

    /// <summary>The warm-up watches the whole election, and may come first.</summary>
    private static bool IsOfOneKey(WatchCreateRequest watch) => watch.RangeEnd.IsEmpty;
}
