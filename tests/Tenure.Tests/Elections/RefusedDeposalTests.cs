using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Leases;

namespace Tenure.Tests.Elections;

/// <summary>The store refuses the write of <c>tenure resign</c>, because the lease has changed.</summary>
public sealed class RefusedDeposalTests
{
    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task It_is_repeated_only_for_the_same_leadership(long tokenAfterChange, bool isRepeated)
    {
        LeaderInfo first = new("a", 1);
        StandInStore store = new(first, new LeaderInfo("a", tokenAfterChange));
        ElectionContext context = new("work", new LeaderElectionOptions(), ElectionRuntime.Of(TimeProvider.System), NullLogger.Instance);
        using LeaseElectionBackend<Snapshot> backend = new(context, store);

        (await backend.DeposeAsync(CancellationToken.None)).ShouldBe(first);

        store.Writes.ShouldBe(isRepeated ? 2 : 1);
    }

    private sealed record Snapshot(LeaderInfo? Leader, TimeSpan Remaining) : ILeaseSnapshot;

    private sealed class StandInStore(LeaderInfo before, LeaderInfo after) : ILeaseStore<Snapshot>
    {
        public int Writes { get; private set; }

        public Task<Snapshot> ReadAsync(CancellationToken cancellationToken) =>
            Task.FromResult(new Snapshot(Writes == 0 ? before : after, TimeSpan.MaxValue));

        public Task<bool> TryDeposeAsync(Snapshot snapshot, CancellationToken cancellationToken) =>
            Task.FromResult(++Writes > 1);

        public Task<Snapshot> BeginAttemptAsync(CancellationToken cancellationToken) => ReadAsync(cancellationToken);

        public ILeaseWatch<Snapshot> CreateWatch() => throw new NotSupportedException();

        public ILease<Snapshot> CreateLease() => throw new NotSupportedException();

        public IVersionedObject OpenRecord(string key) => throw new NotSupportedException();

        public void Dispose() { }
    }
}
