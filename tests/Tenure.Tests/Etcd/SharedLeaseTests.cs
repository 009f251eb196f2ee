using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Etcd;
using Tenure.Tests.Elections;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Tests.Etcd;

/// <summary>Several candidates of a process on one lease, against a stand-in for etcd that says what it was asked.</summary>
public sealed class SharedLeaseTests : IDisposable
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(12);

    private readonly ManualTime _time = new();
    private readonly StandInChannel _etcd = new();
    private readonly EtcdClient _client;
    private readonly EtcdLeases _leases;

    public SharedLeaseTests()
    {
        ElectionRuntime runtime = ElectionRuntime.Of(_time);
        _client = new EtcdClient([_etcd], TimeSpan.FromSeconds(1), runtime, NullLogger.Instance);
        _leases = new EtcdLeases(_client, runtime, NullLogger.Instance);
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Those_who_ask_within_a_twelfth_of_the_lease_share_a_response_and_learn_its_age()
    {
        LeaseShare[] shares = [.. Enumerable.Range(0, 1000).Select(_ => _leases.Join("work", Lease))];
        shares.Select(share => share.LeaseId).Distinct().ShouldHaveSingleItem();
        (await shares[0].KeepAsync(default)).ShouldBe(new LeaseGrant(Lease));

        _time.Pause(TimeSpan.FromSeconds(0.75));
        foreach (LeaseShare share in shares) (await share.KeepAsync(default)).ShouldBe(new LeaseGrant(Lease, TimeSpan.FromSeconds(0.75)));
        _etcd.Calls.ShouldBe([EtcdMethods.LeaseGrant]);

        _time.Pause(TimeSpan.FromSeconds(0.25));
        foreach (LeaseShare share in shares) (await share.KeepAsync(default)).ShouldBe(new LeaseGrant(Lease));
        _etcd.Calls.ShouldBe([EtcdMethods.LeaseGrant, EtcdMethods.LeaseKeepAlive, EtcdMethods.Range]);
    }

    [Fact]
    public async Task Time_that_only_the_wall_clock_saw_makes_a_response_older()
    {
        LeaseShare share = _leases.Join("work", Lease);
        await share.KeepAsync(default);

        _time.MoveWallClock(TimeSpan.FromSeconds(0.5));

        (await share.KeepAsync(default)).Age.ShouldBe(TimeSpan.FromSeconds(0.5));
    }

    [Fact]
    public async Task Whoever_asks_while_a_request_is_under_way_gets_its_response()
    {
        LeaseShare first = _leases.Join("work", Lease), second = _leases.Join("work", Lease);
        await first.KeepAsync(default);
        _time.Pause(TimeSpan.FromSeconds(4));
        _etcd.Answer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<LeaseGrant> one = first.KeepAsync(default);
        await Eventually.IsTrueAsync("it is sent", () => _etcd.Calls.Count == 2);

        _time.Pause(TimeSpan.FromSeconds(0.5));
        Task<LeaseGrant> other = second.KeepAsync(default);
        _etcd.Answer.SetResult();

        (await one).ShouldBe(new LeaseGrant(Lease));
        (await other).ShouldBe(new LeaseGrant(Lease, TimeSpan.FromSeconds(0.5)));
        _etcd.Calls.ShouldBe([EtcdMethods.LeaseGrant, EtcdMethods.LeaseKeepAlive, EtcdMethods.Range]);
    }

    [Fact]
    public async Task Whoever_leaves_takes_the_own_key_along_and_the_last_one_the_lease()
    {
        LeaseShare first = Standing(), second = Standing();
        first.Key.ShouldNotBe(second.Key);
        await first.KeepAsync(default);

        await first.LeaveAsync(default);
        _etcd.Deleted.ShouldBe([first.Key.ToStringUtf8()]);
        await second.LeaveAsync(default);

        // The sweep after the grant may come late, and find the key just before it is deleted.
        _etcd.Calls.Except([EtcdMethods.LeaseTimeToLive, EtcdMethods.Txn])
            .ShouldBe([EtcdMethods.LeaseGrant, EtcdMethods.DeleteRange, EtcdMethods.LeaseRevoke]);
        _leases.Join("work", Lease).LeaseId.ShouldNotBe(first.LeaseId);
    }

    [Fact]
    public async Task A_key_that_could_not_be_deleted_is_deleted_after_the_next_renewals_though_others_keep_the_lease()
    {
        LeaseShare leaving = Standing(), staying = Standing();
        await staying.KeepAsync(default);
        _etcd.IsReachable = false;
        await LeftInVainAsync(leaving);
        _etcd.IsReachable = true;

        await KeptAsync(staying, 2);

        // The sweep after the grant may have met the failure too, and then it is what pauses before it tries again.
        await Eventually.IsTrueAsync("the key is deleted", () =>
        {
            _time.Advance(TimeSpan.FromSeconds(0.1));
            return Deletions(leaving) > 0;
        });
        _etcd.Deleted.ShouldNotContain(staying.Key.ToStringUtf8());
    }

    [Fact]
    public async Task A_key_whose_candidate_has_fallen_silent_gets_a_lease_of_its_own_that_runs_out_by_the_clusters_clock()
    {
        LeaseShare silent = Standing(), alive = Standing();
        await silent.KeepAsync(default);
        await KeptAsync(alive, 3);
        _etcd.Attached.ShouldBeEmpty();

        await KeptAsync(alive, 1);

        await Eventually.IsTrueAsync("the key is attached to another lease", () => _etcd.Attached.Count == 1);
        (string key, long lease) = _etcd.Attached[0];
        key.ShouldBe(silent.Key.ToStringUtf8());
        lease.ShouldNotBe(alive.LeaseId);
        _etcd.Deleted.ShouldBeEmpty();
        (await silent.KeepAsync(default)).Duration.ShouldBe(TimeSpan.Zero, "its leadership is over, whatever the lease does");
        (await alive.KeepAsync(default)).Duration.ShouldBe(Lease);
    }

    [Fact]
    public async Task A_sweep_that_threw_is_reported_and_followed_by_others()
    {
        LeaseShare silent = Standing(), alive = Standing();
        await silent.KeepAsync(default);
        _etcd.Mistake = new ArgumentException("nobody knows Put");
        await KeptAsync(alive, 4);
        await Eventually.IsTrueAsync("the mistake is made", () => _etcd.Mistake is null);

        await KeptAsync(alive, 1);

        await Eventually.IsTrueAsync("the key is attached to another lease", () => _etcd.Attached.Count == 1);
    }

    /// <summary>A member that was stopped goes on, and with it what it has received.</summary>
    [Fact]
    public async Task A_put_that_is_carried_out_hours_later_is_taken_back_and_the_keys_of_those_who_campaign_stay()
    {
        LeaseShare leaving = Standing(), staying = Standing();
        await staying.KeepAsync(default);
        await leaving.LeaveAsync(default);
        await KeptAsync(staying, 100);

        _etcd.Keys[leaving.Key] = leaving.LeaseId;
        await KeptAsync(staying, 1);

        await Eventually.IsTrueAsync("the late key is deleted", () => !_etcd.Keys.ContainsKey(leaving.Key));
        _etcd.Keys.Keys.ShouldBe([staying.Key]);
    }

    /// <summary>Such a leader renews from memory; the read that follows is what finds that out.</summary>
    [Fact]
    public async Task A_renewal_by_a_leader_that_was_replaced_counts_for_nothing()
    {
        LeaseShare share = _leases.Join("work", Lease);
        await share.KeepAsync(default);
        _time.Pause(Lease / 3);
        _etcd.TermOfReads++;

        (await Should.ThrowAsync<EtcdException>(share.KeepAsync(default))).IsTransient.ShouldBeTrue();

        _etcd.TermOfReads--;
        (await share.KeepAsync(default)).ShouldBe(new LeaseGrant(Lease));
    }

    [Fact]
    public async Task A_lease_that_is_gone_is_gone_for_all_and_newcomers_get_another()
    {
        LeaseShare first = _leases.Join("work", Lease), second = _leases.Join("work", Lease);
        await first.KeepAsync(default);
        _etcd.Granted = TimeSpan.Zero;
        _time.Pause(TimeSpan.FromSeconds(4));

        (await first.KeepAsync(default)).Duration.ShouldBe(TimeSpan.Zero);
        (await second.KeepAsync(default)).Duration.ShouldBe(TimeSpan.Zero);
        _leases.Join("work", Lease).LeaseId.ShouldNotBe(first.LeaseId);
    }

    /// <summary>Their renewals could arrive, and would keep the key of a former leader alive.</summary>
    [Fact]
    public async Task Newcomers_do_not_join_a_lease_that_was_not_confirmed_for_its_duration()
    {
        LeaseShare former = Standing();
        await former.KeepAsync(default);

        _time.Pause(Lease);
        _leases.Join("work", Lease).LeaseId.ShouldBe(former.LeaseId);
        _time.Pause(TimeSpan.FromSeconds(1));
        _leases.Join("work", Lease).LeaseId.ShouldNotBe(former.LeaseId);
    }

    private LeaseShare Standing()
    {
        LeaseShare share = _leases.Join("work", Lease);
        share.HasCampaigned = true;
        _etcd.Keys[share.Key] = share.LeaseId;
        return share;
    }

    private async Task KeptAsync(LeaseShare share, int times)
    {
        for (int time = 0; time < times; time++)
        {
            _time.Pause(Lease / 3);
            await share.KeepAsync(default);
        }
    }

    private int Deletions(LeaseShare share) => _etcd.Deleted.Count(key => key == share.Key.ToStringUtf8());

    private async Task LeftInVainAsync(LeaseShare share)
    {
        Task left = share.LeaveAsync(default);
        await Eventually.IsTrueAsync("it has given up", () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return left.IsCompleted;
        });
        (await Should.ThrowAsync<EtcdException>(left)).Status.Code.ShouldBe(GrpcStatusCode.Unavailable);
    }
}
