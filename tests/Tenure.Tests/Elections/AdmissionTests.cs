using Tenure.Leases;

namespace Tenure.Tests.Elections;

/// <summary>Each test begins with sixteen admitted attempts that do not end.</summary>
public sealed class AdmissionTests
{
    private readonly ManualTime _time = new();
    private readonly AdmissionQueue _queue;
    private readonly AdmissionQueue.Ticket[] _running;

    public AdmissionTests()
    {
        _queue = new AdmissionQueue(_time);
        _running = [.. Enumerable.Range(0, 16).Select(_ => _queue.Enter(isTakeover: false))];
    }

    [Fact]
    public void An_attempt_that_ends_admits_one_other_and_a_takeover_first()
    {
        using AdmissionQueue.Ticket start = _queue.Enter(isTakeover: false);
        using AdmissionQueue.Ticket takeover = _queue.Enter(isTakeover: true);
        _queue.Enter(isTakeover: true).Dispose();

        _running[0].Dispose();
        _running[0].Dispose();

        _running.ShouldAllBe(ticket => ticket.IsAdmitted);
        takeover.IsAdmitted.ShouldBeTrue();
        start.IsAdmitted.ShouldBeFalse();
    }

    [Fact]
    public void Attempts_without_a_response_delay_the_next_for_a_second()
    {
        using AdmissionQueue.Ticket next = _queue.Enter(isTakeover: false);

        _time.Advance(TimeSpan.FromSeconds(1));

        next.IsAdmitted.ShouldBeTrue();
    }

    [Fact]
    public async Task The_wait_for_admission_does_not_count_against_the_lease()
    {
        using LeaseElectionBackend<Snapshot> backend = new(ElectionContext.Create("work", new(), _time, null), new FreeStore(_queue));
        IElectionSession session = backend.OpenSession();
        Task<LeaseGrant?> waiting = session.TryAcquireLeaseAsync(CancellationToken.None);
        using AdmissionQueue.Ticket next = _queue.Enter(isTakeover: false);

        _running[0].Dispose();

        (await waiting.WaitAsync(Eventually.Deadline)).ShouldBeNull();
        (await session.TryAcquireLeaseAsync(CancellationToken.None).WaitAsync(Eventually.Deadline)).ShouldNotBeNull();
        next.IsAdmitted.ShouldBeTrue();
    }

    private sealed record Snapshot(LeaderInfo? Leader, TimeSpan Remaining) : ILeaseSnapshot;

    /// <summary>A stand-in whose lease is always free.</summary>
    private sealed class FreeStore(AdmissionQueue admission) : ILeaseStore<Snapshot>, ILease<Snapshot>, ILeaseWatch<Snapshot>
    {
        public AdmissionQueue Admission => admission;

        public Task<Snapshot> BeginAttemptAsync(CancellationToken cancellationToken) => ReadAsync(cancellationToken);

        public Task<Snapshot> ReadAsync(CancellationToken cancellationToken) => Task.FromResult(new Snapshot(null, TimeSpan.Zero));

        public Task<long?> TryTakeAsync(Snapshot snapshot, CancellationToken cancellationToken) => Task.FromResult<long?>(1);

        public ILeaseWatch<Snapshot> CreateWatch() => this;

        public ILease<Snapshot> CreateLease() => this;

        public bool IsHeldIn(Snapshot snapshot) => false;

        public Task<bool> RenewAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task ReleaseAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<bool> TryDeposeAsync(Snapshot snapshot, CancellationToken cancellationToken) => throw new NotSupportedException();

        public IVersionedObject OpenRecord(string key) => throw new NotSupportedException();

        public Task<Snapshot?> WaitAsync(Snapshot last, TimeSpan? timeout, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public void Dispose() { }
    }
}
