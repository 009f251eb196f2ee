using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Local;

namespace Tenure.Tests.Local;

/// <summary>What changes in a directory while nobody looks.</summary>
[Trait("Category", "Liveness")]
public sealed class LocalHandoverTests : IDisposable
{
    private const string Election = "work";

    private readonly TempFolder _temp = new();
    private readonly ElectionFolder _folder;

    public LocalHandoverTests() => _folder = new ElectionFolder(_temp["elections"], Election, DurableFiles.Instance);

    public void Dispose() => _temp.Dispose();

    /// <summary>
    /// Who watches is held up between its first read and the moment from which it is notified of changes, and no timer
    /// makes it look again.
    /// </summary>
    [Fact]
    public async Task A_change_between_a_read_and_the_beginning_of_the_watch_is_seen()
    {
        using LocalElectionBackend backend = Backend("b", new TimeWithoutTimers());
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        await using IAsyncEnumerator<LeaderInfo?> seen = backend.ObserveAsync(deadline.Token).GetAsyncEnumerator(deadline.Token);
        await seen.MoveNextAsync();
        seen.Current.ShouldBeNull();

        using OwnClaim leader = OwnClaim.Prepare(_folder, NewClaim(), ElectionRuntime.Of(TimeProvider.System));
        leader.TryTake(1).ShouldBeTrue();

        (await seen.MoveNextAsync().AsTask().WaitAsync(Eventually.Deadline)).ShouldBeTrue();
        seen.Current.ShouldBe(new LeaderInfo("next", 1));
    }

    [Fact]
    public async Task A_former_leader_does_not_wait_for_a_successor_that_has_come_and_gone()
    {
        LocalOptions local = new() { Directory = _temp["elections"] };
        using LeaderElection election = LeaderElection.CreateLocal(Election, local, new(), new TimeWithoutTimers());
        using LeaderElection other = LeaderElection.CreateLocal(Election, local);
        Leadership former = await election.CampaignAsync();
        former.GaveUp = Protocols.Leases.GiveUp.SteppedDown;
        await former.DisposeAsync();
        await (await other.CampaignAsync()).DisposeAsync();

        await Should.NotThrowAsync(election.Succession.WaitForTurnAsync(default).AsTask().WaitAsync(Eventually.Deadline));
    }

    [Fact]
    public async Task A_leadership_that_passes_on_between_two_reads_of_the_former_leader_is_seen()
    {
        using LocalElectionBackend backend = Backend("a", TimeProvider.System);
        IElectionSession session = backend.OpenSession();
        await session.TryAcquireLeaseAsync(CancellationToken.None);
        using CancellationTokenSource over = new(Eventually.Deadline);
        Task removal = session.WaitForRemovalAsync(over.Token);

        using (OwnClaim next = OwnClaim.Prepare(_folder, NewClaim(), ElectionRuntime.Of(TimeProvider.System)))
            next.TryTake(2).ShouldBeTrue();

        await removal;
        (await session.RenewAsync(CancellationToken.None)).ShouldBe(TimeSpan.Zero);
        await session.ReleaseAsync(CancellationToken.None);
    }

    private static Claim NewClaim() =>
        new(Election, "next", LocalNames.NewMark(Random.Shared), TimeSpan.FromMinutes(30), MachineClock.Instance);

    private LocalElectionBackend Backend(string id, TimeProvider time)
    {
        LeaderElectionOptions options = new() { CandidateId = id, LeaseDuration = TimeSpan.FromMinutes(30) };
        return new(new(Election, options, ElectionRuntime.Of(time), NullLogger.Instance), _folder, MachineClock.Instance);
    }

    private sealed class TimeWithoutTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
