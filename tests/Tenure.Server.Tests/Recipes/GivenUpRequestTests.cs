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
        if (holds) await Unlock(_b, lease: 2).SucceedsAsync();
        Call retry = Lock(_b);

        withdrawal.Apply();
        await ended;

        (Own.ShouldNotBeNull().CreateRevision, Own.Version).ShouldBe((created, 2L));
        await Unlock(_b, lease: 2).SucceedsAsync();
        await retry.SucceedsAsync();
    }

    /// <summary>A holder may use it without a write, as client-side recipes and older members do.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_place_that_is_the_first_when_it_is_written_is_never_withdrawn(bool hadPredecessor)
    {
        if (hadPredecessor) await Lock(_b, lease: 2).SucceedsAsync();
        _a.DelaysCommands = true;
        Task ended = Lock(_a).GiveUpAsync();
        DelayedCommand entry = await LastDelayedAsync();
        await Unlock(_b, lease: 2).SucceedsAsync();

        entry.Apply();
        await ended;

        Own.ShouldNotBeNull();
    }

    [Fact]
    public async Task An_abandoned_place_is_withdrawn_although_it_has_become_the_first()
    {
        Task ended = await WaitAndGiveUpAsync();
        DelayedCommand withdrawal = await LastDelayedAsync();
        await Unlock(_b, lease: 2).SucceedsAsync();

        withdrawal.Apply();
        await ended;

        Own.ShouldBeNull();
    }

    [Fact]
    public async Task A_waiter_that_gives_up_while_its_turn_is_confirmed_does_not_win()
    {
        await Lock(_b, lease: 2).SucceedsAsync();
        Call waiting = Lock(_a);
        TaskCompletionSource quorum = new();
        _a.Quorum = quorum.Task;
        await Unlock(_b, lease: 2).SucceedsAsync();

        Task ended = waiting.GiveUpAsync();
        quorum.SetResult();
        await ended;

        Own.ShouldBeNull();
    }

    [Fact]
    public async Task A_winner_voids_the_withdrawal_of_a_later_call_and_keeps_the_newest_value()
    {
        await Lock(_b, lease: 2).SucceedsAsync();
        Call winner = Campaign(_b, "older");
        Call later = Campaign(_a, "newer");
        _a.DelaysCommands = true;
        Task ended = later.GiveUpAsync();
        DelayedCommand withdrawal = await LastDelayedAsync();
        await Unlock(_b, lease: 2).SucceedsAsync();
        await winner.SucceedsAsync();

        withdrawal.Apply();
        await ended;

        (Own.ShouldNotBeNull().Value, Own.Lease).ShouldBe((Bytes.Utf8("newer"), new LeaseId(1)));
    }

    [Fact]
    public async Task An_earlier_call_does_not_recreate_the_key_that_its_retry_has_released()
    {
        await Lock(_b, lease: 2).SucceedsAsync();
        (Call earlier, Call retry) = (Lock(_a), Lock(_b));
        _a.DelaysCommands = true;
        await Unlock(_b, lease: 2).SucceedsAsync();
        DelayedCommand adoption = await LastDelayedAsync();
        await retry.SucceedsAsync();
        await Unlock(_b).SucceedsAsync();

        adoption.Apply();

        await earlier.EndsWithAsync(EtcdErrors.LockSessionExpired);
        Own.ShouldBeNull();
    }

    [Fact]
    public async Task The_last_call_at_a_member_does_not_withdraw_the_write_of_a_winner()
    {
        await Lock(_b, lease: 2).SucceedsAsync();
        (Call earlier, Call retry) = (Lock(_a), Lock(_a));
        _a.DelaysCommands = true;
        await Unlock(_b, lease: 2).SucceedsAsync();
        await LastDelayedAsync();
        await retry.SucceedsAsync();

        await earlier.GiveUpAsync();

        Own.ShouldNotBeNull();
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
    public async Task A_withdrawal_is_not_repeated_for_a_place_that_has_become_the_first()
    {
        Task ended = await WaitAndGiveUpAsync();
        DelayedCommand withdrawal = await _a.NextCommandAsync();
        _store.Apply(new LeaseRevokeCommand(new LeaseId(2)));
        _a.DelaysCommands = false;

        withdrawal.TimeOut();
        await ended;

        Own.ShouldNotBeNull();
    }

    [Fact]
    public async Task Concurrent_calls_with_one_lease_need_one_command_each_and_none_if_they_give_up_first()
    {
        await Lock(_b, lease: 2).SucceedsAsync();
        _a.DelaysCommands = true;
        Call[] calls = [Lock(_a), Lock(_a), Lock(_a), Lock(_a)];
        await calls[1].GiveUpAsync();

        for (int command = 0; command < 3; command++) (await _a.NextCommandAsync()).Apply();

        Own.ShouldNotBeNull().Version.ShouldBe(3);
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

    [Theory]
    [InlineData(EtcdMethods.Unlock)]
    [InlineData(EtcdMethods.Resign)]
    public async Task A_holder_that_locks_again_voids_the_release_that_it_has_given_up(string method)
    {
        await Lock(_b).SucceedsAsync();
        _a.DelaysCommands = true;
        Task ended = SendToA(method).GiveUpAsync();
        DelayedCommand late = await LastDelayedAsync();
        await Lock(_b).SucceedsAsync();

        late.Apply();
        await ended;

        Own.ShouldNotBeNull();
    }

    [Theory]
    [InlineData(EtcdMethods.Unlock, false)]
    [InlineData(EtcdMethods.Unlock, true)]
    [InlineData(EtcdMethods.Resign, false)]
    [InlineData(EtcdMethods.Resign, true)]
    public async Task An_open_release_removes_its_place_after_a_write_but_no_later_place(string method, bool isLater)
    {
        await Lock(_b).SucceedsAsync();
        _a.DelaysCommands = true;
        Call release = SendToA(method);
        DelayedCommand overtaken = await LastDelayedAsync();
        if (isLater) await Unlock(_b).SucceedsAsync();
        await Lock(_b).SucceedsAsync();

        overtaken.Apply();
        await release.SucceedsAsync();

        (Own is not null).ShouldBe(isLater);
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
        public Task SucceedsAsync() => EndsWithAsync(GrpcStatus.Ok);

        public async Task EndsWithAsync(GrpcStatus expected) => (await status).ShouldBe(expected);

        /// <summary>Cancels at once, and completes when the member has ended the call.</summary>
        public async Task GiveUpAsync()
        {
            cancel();
            await status;
        }
    }
}
