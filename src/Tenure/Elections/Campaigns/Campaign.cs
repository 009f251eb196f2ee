using Tenure.Protocols;
using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>
/// Sends the requests of one campaign of a <see cref="Candidacy"/> to the backend, and reports the
/// responses. It makes no decisions.
/// </summary>
internal sealed class Campaign(CampaignId id, IElectionSession session, ElectionRuntime runtime, Candidacy candidacy)
{
    /// <summary>How many attempts in a row may fail quickly. Each can be a race that this candidate has lost.</summary>
    private const int MaxQuickAttempts = 20;

    private static readonly TimeSpan QuickAttempt = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _over = new();
    private Task _running = Task.CompletedTask;
    private bool _hasLease;

    public CampaignId Id => id;

    /// <summary>Completes when the campaign has left nothing at the service, or waits no longer for that. It never fails.</summary>
    public Task Released { get; private set; } = Task.CompletedTask;

    /// <summary>Takes a lease, campaigns, and after the victory watches the entry.</summary>
    public void Start() => _running = runtime.Run(RunAsync);

    /// <summary>
    /// Renews the lease. Earlier attempts continue until their own timeout. If the service responds more slowly than the
    /// renewal interval, they are the only ones that ever get a response.
    /// </summary>
    public void Renew(MonotonicTime sent) => _ = runtime.Run(() => RenewAsync(sent));

    /// <summary>Stops all current requests, and leaves the entry and the lease at the service.</summary>
    public void Stop() => _ = runtime.CancelAsync(_over);

    /// <summary>Stops all current requests, and then removes the entry and the lease.</summary>
    /// <param name="maxWait">After this time, the release continues in the background. Timeouts grow during an outage, and their
    /// sum must not hold up a shutdown.</param>
    public void Release(TimeSpan maxWait) =>
        Released = runtime.Run(async () => await ReleaseAsync().WaitAsync(maxWait, runtime.Time).SuppressThrowing());

    private async Task RunAsync()
    {
        try
        {
            await AcquireAsync();
            if (await session.StandAsync(_over.Token) is not { } number)
            {
                candidacy.Ended(id, EndReason.LeaseGone);
                return;
            }

            candidacy.Won(id, number);
            await session.WaitForRemovalAsync(_over.Token);

            // A wait that each tick cancels returns instead of throwing.
            if (!_over.IsCancellationRequested) candidacy.Ended(id, EndReason.Removed);
        }
        catch (OperationCanceledException) when (_over.IsCancellationRequested)
        {
            // The campaign is over, and its owner knows.
        }
        catch (Exception exception)
        {
            candidacy.Failed(id, exception);
        }
    }

    /// <summary>Measures each attempt separately, however long the earlier attempts have waited.</summary>
    private async Task AcquireAsync()
    {
        Backoff backoff = new(runtime);
        int quickAttempts = 0;
        while (true)
        {
            MonotonicTime sent = runtime.Clock.Now;
            if (await session.TryAcquireLeaseAsync(_over.Token) is not { } granted)
            {
                // A backend that returns without waiting for the lease would otherwise flood its service.
                quickAttempts = runtime.Clock.Now - sent < QuickAttempt ? quickAttempts + 1 : 0;
                if (quickAttempts > MaxQuickAttempts) await backoff.PauseAsync(_over.Token);
                continue;
            }

            _hasLease = true;
            candidacy.Granted(id, sent, granted);
            return;
        }
    }

    private async Task RenewAsync(MonotonicTime sent)
    {
        try
        {
            LeaseGrant granted = await session.RenewAsync(_over.Token);
            candidacy.Renewed(id, sent, granted);
        }
        catch (OperationCanceledException) when (_over.IsCancellationRequested)
        {
            // The campaign has ended.
        }
        catch (Exception exception)
        {
            candidacy.RenewalFailed(id, sent, exception);
        }
    }

    private async Task ReleaseAsync()
    {
        await runtime.CancelAsync(_over);
        await _running; // Otherwise the entry could be written after its removal.
        try
        {
            await session.ReleaseAsync(CancellationToken.None);
        }
        catch (Exception exception)
        {
            // The reason why the campaign got no lease has been reported.
            if (!_hasLease) return;
            candidacy.ReleaseFailed(exception);
            if (!session.CanRepeatRelease || exception is not LeaderElectionException { IsTransient: true }) return;
            // A service that restarts keeps the lease, and most services give it its full duration again.
            RepeatedRelease.Start(
                () => session.ReleaseAsync(CancellationToken.None), RepeatedRelease.MaxTime, error => error.IsTransient, runtime);
        }
    }
}
