using System.Globalization;
using Tenure.Leases;

namespace Tenure.Kubernetes;

/// <summary>The writes of one campaign to an election's Lease.</summary>
/// <param name="stamps">The times of the candidate's renewals. All its campaigns share them.</param>
internal sealed class KubernetesLease(Candidate candidate, Leases leases, RenewalStamps stamps, ElectionRuntime runtime)
    : ILease<LeaseSnapshot>
{
    /// <summary>How many times a change is tried if somebody else has changed the Lease.</summary>
    private const int Attempts = 3;

    private bool _mayHold;
    private volatile LeaseObject? _held;
    private string? _intent;

    public bool IsHeldIn(LeaseSnapshot snapshot) => snapshot.Lease?.IsHeldBy(candidate) == true;

    public async Task<long?> TryTakeAsync(LeaseSnapshot snapshot, CancellationToken cancellationToken)
    {
        if (IsNewIntent(snapshot.Lease) || await WriteFirstAsync(snapshot.Lease, cancellationToken) is not { } lease)
            return null;
        long token = NextToken(lease);
        _mayHold = true;
        // This cannot be cancelled, so no request is still running when the campaign gives up and sends its release.
        _held = await leases.ReplaceAsync(lease.Taken(candidate, token, stamps.Next()), CancellationToken.None);
        return _held is null ? null : token;
    }

    /// <summary>Frees the Lease in the same request, so that nobody sees this candidate lead with the number.</summary>
    public Task LiftTokensAsync(long token, long above, CancellationToken cancellationToken) =>
        leases.ReplaceAsync(_held!.WithToken(above).Freed(runtime.Time.GetUtcNow()), cancellationToken);

    /// <summary>
    /// On a slow server, renewals overlap and refuse each other's writes. One that was stamped after this one began extends the lease
    /// at least as far, so it counts for both.
    /// </summary>
    public Task<bool> RenewAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset? began = null;
        return ChangeAsync(leases.ForRenewal, _held, Renew, cancellationToken);

        LeaseObject? Renew(LeaseObject lease)
        {
            if (lease.RenewTime > began && lease.RenewTime <= stamps.Last) return null;
            RenewalStamp stamp = stamps.Next();
            began ??= stamp.Time;
            return lease.Renewed(candidate, stamp);
        }
    }

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        if (!_mayHold) return;
        LeaseObject? present = await leases.GetAsync(cancellationToken);
        await ChangeAsync(leases, present, lease => lease.Freed(runtime.Time.GetUtcNow()), cancellationToken);
    }

    /// <summary>Returns false if this campaign does not hold the Lease.</summary>
    /// <param name="change">Returns null if the Lease needs no change.</param>
    private async Task<bool> ChangeAsync(
        Leases requests, LeaseObject? lease, Func<LeaseObject, LeaseObject?> change, CancellationToken cancellationToken)
    {
        for (int attempt = 0; lease?.IsHeldBy(candidate) == true; attempt++)
        {
            if (change(lease) is not { } wanted) return true;
            if (attempt == Attempts) throw requests.KeepsChanging(Attempts);
            if (await requests.ReplaceAsync(wanted, cancellationToken) is { } changed)
            {
                _held = changed;
                return true;
            }

            // Perhaps only a label has changed, or the response to an earlier renewal was lost.
            lease = await requests.GetAsync(cancellationToken);
        }

        return false;
    }

    /// <summary>
    /// Gives the Lease a version of the present, and creates the Lease if it is missing. A Lease that was restored from
    /// a backup still has its old version, also if the store's revisions were raised. That version has been a token
    /// since. Returns null if another candidate was faster.
    /// </summary>
    private async Task<LeaseObject?> WriteFirstAsync(LeaseObject? lease, CancellationToken cancellationToken)
    {
        if (lease is null) return await leases.CreateAsync(leases.Vacant, cancellationToken);
        NextToken(lease); // A Lease that no leadership can follow stays untouched.
        LeaseObject intended = lease.WithIntent(runtime.NewGuid());
        _intent = intended.Intent;
        return await leases.ReplaceAsync(intended, cancellationToken);
    }

    /// <summary>
    /// Whether another candidate is between its two writes. A write of this candidate would make its second one fail,
    /// so this candidate waits, but only once for each attempt of the other.
    /// </summary>
    private bool IsNewIntent(LeaseObject? lease) => lease?.Intent is { } intent && Interlocked.Exchange(ref _intent, intent) != intent;

    /// <summary>
    /// Returns the next token: the resourceVersion that this request replaces. The server counts versions for all
    /// objects together. So the token is higher than every earlier one, even after the Lease was deleted, and each
    /// version can be replaced only once. If the Lease came from a backup or another cluster, its last token may be
    /// higher than the versions here. Then the next token is the last one plus one.
    /// </summary>
    private long NextToken(LeaseObject lease)
    {
        if (!long.TryParse(lease.ResourceVersion, NumberStyles.None, CultureInfo.InvariantCulture, out long version))
        {
            throw leases.Unusable(
                $"has the resourceVersion '{lease.ResourceVersion}', but it must be a number that fits into 64 bits, "
                + $"because it becomes the token");
        }

        if (lease.Token is not { } last) return version;
        return long.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out long given) && given < long.MaxValue
            ? Math.Max(version, given + 1)
            : throw leases.Unusable(
                $"has the annotation {LeaseObject.TokenAnnotation} '{last}', but it must be a number from 0 to {long.MaxValue - 1}");
    }
}
