using Tenure.Leases;
using Tenure.Takeover;

namespace Tenure.Records;

/// <summary>
/// The writes of one campaign to an election's record. Each write names the version that it replaces, so a request that
/// arrives late changes nothing once anybody has written.
/// </summary>
internal sealed class RecordLease(ElectionContext context, RecordLeaseStore store, TokenHistory tokens) : ILease<RecordSnapshot>
{
    /// <summary>A write conflicts only with this campaign's own overlapping requests, so a few attempts do.</summary>
    private const int MaxAttempts = 5;

    private readonly Guid _campaign = LeaseIds.Create(context);
    private long _token;
    private int _refusals;

    /// <summary>The snapshot that the last take replaces, until that take is confirmed. It may still arrive.</summary>
    private RecordSnapshot? _unconfirmed;

    /// <summary>The version of this campaign's last confirmed write. It saves a read before the next write.</summary>
    private volatile string? _version;

    public bool IsHeldIn(RecordSnapshot snapshot) => snapshot.Record?.Campaign == _campaign;

    public async Task<long?> TryTakeAsync(RecordSnapshot snapshot, CancellationToken cancellationToken)
    {
        long token = tokens.Next(context.Options.TokensAbove);
        if (token > ElectionRecord.MaxToken)
            throw store.Client.Failure($"there is no higher token than {token - 1}", isTransient: false);
        _token = token;
        _unconfirmed = snapshot;
        if (!await TryWriteAsync(Held(), snapshot.Version, cancellationToken)) return null;
        _unconfirmed = null;
        _version = await store.Probe.CheckAsHolderAsync(Held, _version!, cancellationToken);
        return _token;
    }

    /// <summary>Finds out from the read after a refused take whether another candidate was faster.</summary>
    public Task WaitAsStandbyAsync(RecordSnapshot snapshot, CancellationToken cancellationToken)
    {
        if (_unconfirmed is null) return Task.CompletedTask;
        if (_unconfirmed.Version == snapshot.Version)
        {
            // A constraint of a table or a proxy that changes entity tags would otherwise block the election silently.
            return ++_refusals < MaxAttempts ? Task.CompletedTask : throw store.Client.Failure(
                $"the backend refused {MaxAttempts} writes in a row although the record had not changed",
                isTransient: true);
        }

        _refusals = 0;
        // There is nothing to release. If the record is lost later, a release would create it free under its leader.
        if (!IsHeldIn(snapshot))
        {
            _unconfirmed = null;
            _token = 0;
        }

        return Task.CompletedTask;
    }

    public async Task<bool> RenewAsync(CancellationToken cancellationToken)
    {
        string? version = _version;
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            ElectionRecord renewed = Held();
            if (await TryWriteAsync(renewed, version, cancellationToken)) return true;
            RecordSnapshot snapshot = await store.ReadAsync(cancellationToken);
            if (!IsHeldIn(snapshot)) return false;
            version = _version = snapshot.Version;
            // The store's client has retried the request, and the store has refused the retry.
            if (snapshot.Record!.Write == renewed.Write) return true;
        }

        throw KeepsChanging();
    }

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        if (_token == 0) return;
        // The record is never deleted, because it has the last token.
        if (_version is { } last && await TryWriteAsync(Free(), last, cancellationToken)) return;
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            RecordSnapshot snapshot = await store.ReadAsync(cancellationToken);
            bool mayStillArrive = _unconfirmed is not null && _unconfirmed.Version == snapshot.Version;
            if (!IsHeldIn(snapshot) && !mayStillArrive) return;
            if (await TryWriteAsync(Free(), snapshot.Version, cancellationToken)) return;
        }

        throw KeepsChanging();
    }

    private ElectionRecord Free() => ElectionRecord.Free(context.Name, _token, context.Runtime.NewGuid());

    private ElectionRecord Held() => Free().HeldBy(context.Options.CandidateId, _campaign, context.Options.StoredLease);

    private async Task<bool> TryWriteAsync(ElectionRecord record, string? expected, CancellationToken cancellationToken)
    {
        if (await store.Client.TryWriteAsync(record.ToBytes(), expected, cancellationToken) is not { } version)
            return false;
        _version = record.Holder is null ? null : version;
        tokens.Add(record.Token, record.UsualLease);
        return true;
    }

    private LeaderElectionException KeepsChanging() =>
        store.Client.Failure($"the backend refused {MaxAttempts} writes in a row", isTransient: true);
}
