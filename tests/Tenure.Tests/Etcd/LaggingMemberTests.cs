using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Etcd;
using Tenure.Tests.Elections;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Tests.Etcd;

/// <summary>When the client leaves a member that lags, against stand-ins.</summary>
[Trait("Category", "Liveness")]
public sealed class LaggingMemberTests
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(1);

    private readonly ManualTime _time = new();
    private readonly StandInChannel[] _members = [new("http://a:1") { KeepsWatches = true }, new("http://b:1") { KeepsWatches = true }];

    [Fact]
    public async Task While_all_is_well_a_renewal_takes_two_requests_and_ends_no_watch()
    {
        using EtcdClient client = Connect(_members);
        await using IAsyncEnumerator<WatchResponse> watch = await WatchAsync(client);

        await RenewAsync(client);
        _time.Advance(AttemptTimeout);

        _members.SelectMany(member => member.Calls).ShouldBe([EtcdMethods.LeaseKeepAlive, EtcdMethods.Range]);
        _members.ShouldAllBe(member => !member.WasReset);
    }

    [Fact]
    public async Task A_renewal_through_a_member_that_lags_is_confirmed_and_the_client_then_leaves_that_member()
    {
        using EtcdClient client = Connect(_members);
        (StandInChannel lagging, StandInChannel other) = await FindCurrentAsync(client);
        lagging.Lags = true;

        Task renewal = RenewAsync(client);
        _time.Advance(AttemptTimeout / 2);
        await renewal;
        _time.Advance(AttemptTimeout / 2);

        await Eventually.IsTrueAsync("calls go to the other member", async cancellationToken =>
        {
            await client.MemberListAsync(cancellationToken);
            return other.Calls.Count > 0;
        });
        lagging.WasReset.ShouldBeTrue();
    }

    [Fact]
    public async Task A_renewal_does_not_wait_for_the_log_of_the_only_member()
    {
        _members[0].Lags = true;
        using EtcdClient client = Connect(_members[0]);

        await RenewAsync(client);
    }

    [Fact]
    public async Task A_renewal_ends_the_watches_at_a_member_that_the_calls_have_left()
    {
        using EtcdClient client = Connect(_members);
        (StandInChannel left, StandInChannel other) = await FindCurrentAsync(client);
        await using IAsyncEnumerator<WatchResponse> watch = await WatchAsync(client);
        left.IsReachable = false;
        await Should.ThrowAsync<EtcdException>(RenewAsync(client));
        left.WasReset.ShouldBeFalse();

        await RenewAsync(client);

        (left.WasReset, other.WasReset).ShouldBe((true, false));
    }

    private static Task<(long, bool)> RenewAsync(EtcdClient client) =>
        client.KeepAliveAsync(1, ByteString.Empty, TimeSpan.FromSeconds(10), default).WaitAsync(Eventually.Deadline);

    private static async Task<IAsyncEnumerator<WatchResponse>> WatchAsync(EtcdClient client)
    {
        IAsyncEnumerator<WatchResponse> watch = client.WatchAsync(new(), default).GetAsyncEnumerator();
        await watch.MoveNextAsync();
        return watch;
    }

    private EtcdClient Connect(params StandInChannel[] members) =>
        new(members, AttemptTimeout, ElectionRuntime.Of(_time), NullLogger.Instance);

    /// <summary>A client begins at a random member.</summary>
    private async Task<(StandInChannel Current, StandInChannel Other)> FindCurrentAsync(EtcdClient client)
    {
        await RenewAsync(client);
        return _members[0].Calls.Count > 0 ? (_members[0], _members[1]) : (_members[1], _members[0]);
    }
}
