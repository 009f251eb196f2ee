using Google.Protobuf;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;
using KeyValue = Tenure.Store.KeyValue;

namespace Tenure.Server.Tests.Recipes;

/// <summary>The client with lease 1 gives up a request at member A, and continues through member B.</summary>
public sealed class GivenUpRequestTests
{
    private readonly SharedStore _store = new();
    private readonly StandInMember _a;
    private readonly StandInMember _b;

    public GivenUpRequestTests()
    {
        (_a, _b) = (new(_store), new(_store));
        for (int lease = 1; lease <= 3; lease++) _store.Apply(new LeaseGrantCommand(new LeaseId(lease), 60));
    }

    private KeyValue? Own => _store.Root.Find(Bytes.Utf8("job/1"));

    private LeaderKey Leader => new() { Key = Text("job/1"), Rev = Own!.CreateRevision.Value, Lease = 1 };

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task An_entry_that_is_late_or_times_out_leaves_the_retry_alone(bool waits, bool timesOut)
    {
        if (waits) await Lock(_b, lease: 2).SucceedsAsync();
        _a.DelaysCommands = true;
        Call first = Campaign(_a, "first");
        DelayedCommand entry = await LastDelayedAsync();
        Task ended = first.GiveUpAsync();
        Call retry = Campaign(_b, "retry");
        KeyValue place = Own.ShouldNotBeNull();

        if (timesOut) entry.TimeOut();
        else entry.Apply();
        await ended;

        Own.ShouldBe(place);
        await Unlock(_b, lease: 2).SucceedsAsync();
        await retry.SucceedsAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_late_withdrawal_leaves_the_retry_its_place_or_its_lock(bool holds)
    {
        Task ended = await WaitAndGiveUpAsync();
        DelayedCommand withdrawal = await LastDelayedAsync();
        Revision created = Own!.CreateRevision;
        // The first place is adopted without a write, as by etcd's client-side recipe or an older member.
        if (holds) await Unlock(_b, lease: 2).SucceedsAsync();
        Call retry = Lock(_b);

        withdrawal.Apply();
        await ended;

        (Own.ShouldNotBeNull().CreateRevision, Own.Version).ShouldBe((created, holds ? 1L : 2L));
        await Unlock(_b, lease: 2).SucceedsAsync();
        await retry.SucceedsAsync();
    }

    [Fact]
    public async Task A_predecessor_that_has_queued_again_does_not_count_for_a_withdrawal()
    {
        Task ended = await WaitAndGiveUpAsync();
        DelayedCommand withdrawal = await LastDelayedAsync();
        await Unlock(_b, lease: 2).SucceedsAsync();
        await Lock(_b).SucceedsAsync();
        Call other = Lock(_b, lease: 2);

        withdrawal.Apply();
        await ended;

        Own.ShouldNotBeNull();
        await other.GiveUpAsync();
    }

    [Fact]
    public async Task A_retry_that_is_overtaken_by_the_withdrawal_takes_a_new_place()
    {
        await Lock(_b, lease: 2).SucceedsAsync();
        Call first = Lock(_b);
        _a.DelaysCommands = true;
        Call retry = Lock(_a);
        DelayedCommand adoption = await LastDelayedAsync();

        await first.GiveUpAsync();
        adoption.Apply();

        await Unlock(_b, lease: 2).SucceedsAsync();
        await retry.SucceedsAsync();
    }

    [Fact]
    public async Task A_withdrawal_is_repeated_after_a_timeout()
    {
        Task ended = await WaitAndGiveUpAsync();

        (await _a.NextCommandAsync()).TimeOut();
        await ended;
        (await _a.NextCommandAsync()).Apply();

        Own.ShouldBeNull();
    }

    [Fact]
    public async Task Waiters_that_give_up_together_need_one_command_each()
    {
        await Lock(_b, lease: 3).SucceedsAsync();
        Call before = Lock(_b, lease: 2);
        Call own = Lock(_a);
        _a.DelaysCommands = true;
        Task ended = own.GiveUpAsync();
        DelayedCommand withdrawal = await _a.NextCommandAsync();

        await before.GiveUpAsync();
        withdrawal.Apply();

        Own.ShouldBeNull();
        await ended;
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(true, 1)]
    public async Task A_place_of_two_calls_ends_when_both_have_given_up(bool isOneMember, int first)
    {
        await Lock(_b, lease: 2).SucceedsAsync();
        Call[] calls = [Lock(_a), Lock(isOneMember ? _a : _b)];

        await calls[first].GiveUpAsync();
        Own.ShouldNotBeNull();
        await calls[1 - first].GiveUpAsync();
        Own.ShouldBeNull();
    }

    [Theory]
    [InlineData(EtcdMethods.Lock)]
    [InlineData(EtcdMethods.Unlock)]
    [InlineData(EtcdMethods.Campaign)]
    [InlineData(EtcdMethods.Proclaim)]
    [InlineData(EtcdMethods.Resign)]
    public async Task A_request_that_a_holder_gives_up_at_a_member_without_a_quorum_has_no_effect(string method)
    {
        await Campaign(_b, "held").SucceedsAsync();
        KeyValue? held = Own;
        TaskCompletionSource quorum = new();
        _a.Quorum = quorum.Task;

        Task ended = SendToA(method).GiveUpAsync();
        quorum.SetResult();
        await ended;

        Own.ShouldBe(held);
    }

    [Theory]
    [InlineData(EtcdMethods.Unlock, true)]
    [InlineData(EtcdMethods.Resign, true)]
    [InlineData(EtcdMethods.Proclaim, true)]
    [InlineData(EtcdMethods.Proclaim, false)]
    [InlineData(EtcdMethods.Campaign, false)]
    public async Task A_late_command_does_not_change_what_the_holder_wrote_since(string method, bool releases)
    {
        await Campaign(_b, "first").SucceedsAsync();
        _a.DelaysCommands = true;
        Task ended = SendToA(method).GiveUpAsync();
        DelayedCommand late = await LastDelayedAsync();
        if (releases) await Unlock(_b).SucceedsAsync();
        await Campaign(_b, "last").SucceedsAsync();
        KeyValue? held = Own;

        late.Apply();
        await ended;

        Own.ShouldBe(held);
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private static Call Lock(StandInMember member, long lease = 1) =>
        Send(member, EtcdMethods.Lock, new LockRequest { Name = Text("job"), Lease = lease });

    private static Call Unlock(StandInMember member, long lease = 1) =>
        Send(member, EtcdMethods.Unlock, new UnlockRequest { Key = Text($"job/{lease}") });

    private static Call Campaign(StandInMember member, string value) =>
        Send(member, EtcdMethods.Campaign, new CampaignRequest { Name = Text("job"), Lease = 1, Value = Text(value) });

    private static Call Send(StandInMember member, string method, IMessage request)
    {
        CancellationTokenSource giveUp = new();
        return new Call(member.CallAsync(method, request, giveUp.Token), giveUp.Cancel);
    }

    private Call SendToA(string method) => method switch
    {
        EtcdMethods.Lock => Lock(_a),
        EtcdMethods.Unlock => Unlock(_a),
        EtcdMethods.Campaign => Campaign(_a, "late"),
        EtcdMethods.Proclaim => Send(_a, method, new ProclaimRequest { Leader = Leader, Value = Text("late") }),
        _ => Send(_a, method, new ResignRequest { Leader = Leader }),
    };

    /// <summary>Waits behind lease 2 at A, and gives up when A delays commands. Returns the end of the call.</summary>
    private async Task<Task> WaitAndGiveUpAsync()
    {
        await Lock(_b, lease: 2).SucceedsAsync();
        Call waiting = Lock(_a);
        _a.DelaysCommands = true;
        return waiting.GiveUpAsync();
    }

    /// <summary>Returns the next command of A. Those after it are applied at once.</summary>
    private async Task<DelayedCommand> LastDelayedAsync()
    {
        DelayedCommand delayed = await _a.NextCommandAsync();
        _a.DelaysCommands = false;
        return delayed;
    }

    private sealed class Call(Task<GrpcStatus> status, Action cancel)
    {
        public async Task SucceedsAsync() => (await status).ShouldBe(GrpcStatus.Ok);

        /// <summary>Cancels at once, and completes when the member has ended the call.</summary>
        public async Task GiveUpAsync()
        {
            cancel();
            await status;
        }
    }
}
