using Microsoft.Extensions.Hosting;

namespace Tenure.Tests.Hosting;

/// <summary>How a host learns of changes, and steps down.</summary>
public sealed class LeaderChangeTests : Replicas
{
    [Fact]
    public async Task A_reader_that_is_behind_gets_each_change_in_order()
    {
        IHost a = await StartAsync("a", Work);
        await LeadsAsync(a);
        ILeaderStatus status = a.Get<ILeaderStatus>();
        await using IAsyncEnumerator<LeaderState> states = status.WatchAsync().GetAsyncEnumerator();
        LeaderState first = await NextAsync(states);

        (await status.StepDownAsync()).ShouldBeTrue();
        await LeadsAsync(a);

        first.ShouldBe(new LeaderState(IsLeader: true, first.Leader.ShouldNotBeNull()));
        (await NextAsync(states)).ShouldBe(new LeaderState(IsLeader: false, Leader: null));
        (await UntilAsync(states, state => state.IsLeader)).Leader!.TokenNumber.ShouldBeGreaterThan(first.Leader.TokenNumber);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task A_host_that_is_cut_off_learns_that_it_knows_no_leader_and_later_who_leads(string cutOff)
    {
        Lease = TimeSpan.FromSeconds(2);
        IHost a = await StartAsync("a", Work);
        await LeadsAsync(a);
        IHost host = cutOff == "a" ? a : await StartAsync("b", election => election.ObserveOnly());
        await using IAsyncEnumerator<LeaderInfo?> leaders = host.Get<ILeaderElection>().ObserveAsync().GetAsyncEnumerator();
        await using IAsyncEnumerator<LeaderState> states = host.Get<ILeaderStatus>().WatchAsync().GetAsyncEnumerator();
        await UntilAsync(leaders, leader => leader is not null);
        await UntilAsync(states, state => state.Leader is not null);

        Failure = (name, _) => name == cutOff ? new IOException("unreachable") : null;
        await UntilAsync(leaders, leader => leader is null);
        (await UntilAsync(states, state => state.Leader is null)).IsLeader.ShouldBeFalse();

        Failure = (_, _) => null;
        await UntilAsync(leaders, leader => leader?.CandidateId == "a");
        await UntilAsync(states, state => state.Leader?.CandidateId == "a");
    }

    [Fact]
    public async Task A_host_that_starts_in_an_outage_learns_that_it_knows_no_leader()
    {
        Lease = TimeSpan.FromSeconds(1);
        Failure = (_, _) => new IOException("unreachable");
        ILeaderElection election = (await StartAsync("a", Work)).Get<ILeaderElection>();

        await using IAsyncEnumerator<LeaderInfo?> early = election.ObserveAsync().GetAsyncEnumerator();
        (await NextAsync(early)).ShouldBeNull();
        await using IAsyncEnumerator<LeaderInfo?> late = election.ObserveAsync().GetAsyncEnumerator();
        (await NextAsync(late)).ShouldBeNull();

        Failure = (_, _) => null;
        await UntilAsync(late, leader => leader?.CandidateId == "a");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_lease_outlasts_the_work_of_a_leader_that_steps_down(bool isCalledByWork)
    {
        TaskCompletionSource<Leadership> began = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously), end = new();
        IHost a = await StartAsync("a", election => election.RunWhileLeader(async (leadership, lost) =>
        {
            began.TrySetResult(leadership);
            if (isCalledByWork) await leadership.ResignAsync(CancellationToken.None);
            await Task.Delay(Timeout.Infinite, lost).SuppressThrowing();
            cancelled.TrySetResult();
            await end.Task;
        }));
        Leadership first = await began.Task.WaitAsync(Eventually.Deadline);
        IHost b = await StartAsync("b", Work);

        Task steppedDown = isCalledByWork ? first.ResignAsync() : a.Get<ILeaderStatus>().StepDownAsync();
        await cancelled.Task.WaitAsync(Eventually.Deadline);
        TimeSpan remaining = first.Remaining;
        await Eventually.IsTrueAsync("the lease is renewed", () => remaining < (remaining = first.Remaining));
        steppedDown.IsCompleted.ShouldBeFalse();
        end.SetResult();

        await steppedDown.WaitAsync(Eventually.Deadline);
        await LeadsAsync(b);
        (await a.Get<ILeaderStatus>().StepDownAsync()).ShouldBeFalse();
    }

    [Fact]
    public async Task A_standby_that_polls_follows_a_leader_that_steps_down()
    {
        // The leader waits a renewal interval for a successor, which must be enough on a busy machine.
        static void Add(LeaderElectionBuilder election) => Work(election.Configure(options => options.RenewInterval = null));
        IHost a = await StartAsync("a", Add);
        await LeadsAsync(a);
        IHost b = await StartAsync("b", Add);
        await Eventually.IsTrueAsync("b stands by", () => b.Get<ILeaderStatus>().Leader is not null);

        for ((IHost leader, IHost standby, int step) = (a, b, 0); step < 10; (leader, standby, step) = (standby, leader, step + 1))
        {
            (await leader.Get<ILeaderStatus>().StepDownAsync()).ShouldBeTrue();

            await Eventually.IsTrueAsync("a leader", () => a.Get<ILeaderStatus>().IsLeader || b.Get<ILeaderStatus>().IsLeader);
            standby.Get<ILeaderStatus>().IsLeader.ShouldBeTrue();
        }
    }

    private static Task<T> NextAsync<T>(IAsyncEnumerator<T> items) => UntilAsync(items, _ => true);

    private static async Task<T> UntilAsync<T>(IAsyncEnumerator<T> items, Func<T, bool> isAwaited)
    {
        do (await items.MoveNextAsync().AsTask().WaitAsync(Eventually.Deadline)).ShouldBeTrue();
        while (!isAwaited(items.Current));
        return items.Current;
    }
}
