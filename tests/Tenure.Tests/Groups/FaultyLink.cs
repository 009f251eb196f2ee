using Tenure.InMemory;

namespace Tenure.Tests.Groups;

/// <summary>A stand-in for one host's connection to the backend, over elections in memory.</summary>
internal sealed class FaultyLink(InMemoryElections elections)
{
    private volatile LinkFault _fault;
    private int _refusedWrites;

    public LinkFault Fault
    {
        get => _fault;
        set => _fault = value;
    }

    public int RefusedWrites => Volatile.Read(ref _refusedWrites);

    /// <summary>A campaign that has not won is released only after this task.</summary>
    public Task Withdrawals { get; set; } = Task.CompletedTask;

    public IElectionBackend Connect(string election, LeaderElectionOptions options) =>
        new Backend(new InMemoryElectionBackend(elections.Of(election), options), this, isName: election == "orders");

    private Task<T> SendAsync<T>(LinkFault failsWith, Func<Task<T>> send) =>
        Fault == failsWith || Fault == LinkFault.CutOff ? Task.FromException<T>(new LeaderElectionException("no route", true)) : send();

    private sealed class Backend(InMemoryElectionBackend inner, FaultyLink link, bool isName) : IElectionBackend
    {
        private InMemoryElectionBackend Permitted =>
            link.Fault == (isName ? LinkFault.NameForbidden : LinkFault.SeatsForbidden)
                ? throw new LeaderElectionException("permission denied", false)
                : inner;

        public IElectionSession OpenSession() => new Session(inner.OpenSession(), link);

        public Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken) => Permitted.GetLeaderAsync(cancellationToken);

        public IAsyncEnumerable<LeaderInfo?> ObserveAsync(CancellationToken cancellationToken) =>
            Permitted.ObserveAsync(cancellationToken).Where(_ => Permitted is not null && link.Fault != LinkFault.LeadersUnseen);

        public IVersionedObject OpenRecord(string key) =>
            link.Fault == LinkFault.StatusForbidden && key.StartsWith("group-status", StringComparison.Ordinal)
                ? throw new LeaderElectionException("permission denied", false)
                : new Record(inner.OpenRecord(key), link, isNames: key == "group-names");

        public void Dispose() => inner.Dispose();
    }

    private sealed class Session(IElectionSession inner, FaultyLink link) : IElectionSession
    {
        private volatile bool _hasWon;

        public Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken) =>
            link.SendAsync(LinkFault.CutOff, () => inner.TryAcquireLeaseAsync(cancellationToken));

        public async Task<long?> StandAsync(CancellationToken cancellationToken)
        {
            long? token = await inner.StandAsync(cancellationToken);
            _hasWon = token is not null;
            return token;
        }

        public Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken) =>
            link.SendAsync(LinkFault.CutOff, () => inner.RenewAsync(cancellationToken));

        public Task WaitForRemovalAsync(CancellationToken cancellationToken) => inner.WaitForRemovalAsync(cancellationToken);

        public async Task ReleaseAsync(CancellationToken cancellationToken)
        {
            if (!_hasWon) await link.Withdrawals;
            if (link.Fault != LinkFault.CutOff) await inner.ReleaseAsync(cancellationToken);
        }
    }

    private sealed class Record(IVersionedObject inner, FaultyLink link, bool isNames) : IVersionedObject
    {
        public string Name => inner.Name;

        private LinkFault FailsWith => isNames && link.Fault == LinkFault.NamesFail ? LinkFault.NamesFail : LinkFault.RecordFails;

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) =>
            link.SendAsync(FailsWith, () => inner.ReadAsync(cancellationToken));

        public Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
        {
            bool fails = isNames && link.Fault == LinkFault.NamesWritesFail;
            if (!fails && link.Fault != LinkFault.WritesConflict)
                return link.SendAsync(FailsWith, () => inner.TryWriteAsync(content, expected, cancellationToken));
            Interlocked.Increment(ref link._refusedWrites);
            return fails ? Task.FromException<string?>(new LeaderElectionException("no route", true)) : Task.FromResult<string?>(null);
        }

        public Task WaitForChangeAsync(string? version, CancellationToken cancellationToken) => link.Fault == LinkFault.WatchesHang
            ? new TaskCompletionSource().Task.WaitAsync(cancellationToken)
            : inner.WaitForChangeAsync(version, cancellationToken);
    }
}

internal enum LinkFault
{
    None,
    CutOff,
    RecordFails,
    NamesFail,
    NamesWritesFail,
    WatchesHang,
    WritesConflict,
    LeadersUnseen,
    StatusForbidden,
    SeatsForbidden,
    NameForbidden,
}
