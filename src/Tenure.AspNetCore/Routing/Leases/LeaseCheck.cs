using System.Diagnostics;
using Tenure.Groups;
using Tenure.Leases;

namespace Tenure.AspNetCore;

/// <summary>
/// Decides whether requests may go to the holder of one lease: an election's, or a seat's. They share its reads, and without
/// requests there are none (ADR 70).
/// </summary>
internal sealed class LeaseCheck(LeaseTracker lease, RoutingContext routing)
{
    /// <summary>A store that is silent for longer has an outage.</summary>
    private static readonly TimeSpan MaxReadWait = TimeSpan.FromSeconds(1);

    private readonly PacedCall _read = new(PacedCall.ReadPause);
    private readonly PacedCall _comparison = new(TimeSpan.FromSeconds(1));

    /// <summary>Runs from the start of a read until one succeeds.</summary>
    private volatile Stopwatch? _silence;

    /// <summary>Runs from the last read that was forbidden.</summary>
    private volatile Stopwatch? _forbidden;

    private volatile Vacancy? _vacancy;

    /// <summary>The holder whose address leads to a process with another store.</summary>
    private volatile LeaderInfo? _foreign;

    private TimeSpan LeaseDuration => routing.Election.Options.LeaseDuration;

    /// <summary>Returns <see cref="LeaseState.Alive"/> if the holder's address may be used.</summary>
    public async ValueTask<LeaseState> CheckAsync(LeaderInfo holder)
    {
        if (_forbidden is not null || lease.StateOf(holder) == LeaseState.Alive)
        {
            bool isDue = _forbidden is { } forbidden ? forbidden.Elapsed > LeaseDuration : lease.IsReadDue;
            if (isDue) _ = _read.RequestAsync(ReadAsync);
            return LeaseState.Alive;
        }

        bool hasResponded = await WaitForReadAsync();
        LeaseState state = lease.StateOf(holder);
        if (hasResponded && state == LeaseState.NotHeld) NoteVacancy(holder);
        // The holder may have renewed just before the outage, and then serves for one more lease.
        bool mayOutlastOutage = !hasResponded && state == LeaseState.Outdated && _silence?.Elapsed < LeaseDuration;
        return mayOutlastOutage ? LeaseState.Alive : state;
    }

    /// <summary>Compares an unconfirmed lease with the holder's own, in the background.</summary>
    /// <param name="holder">The holder in this process's store.</param>
    /// <param name="requestStamp">Gets an election's <see cref="LeaseStamp"/> from the holder's address.</param>
    public void Compare(LeaderInfo holder, Func<string, CancellationToken, Task<string?>> requestStamp)
    {
        if (holder != _foreign) _ = _comparison.RequestAsync(CompareAsync);

        async Task CompareAsync(CancellationToken timeout)
        {
            LeaseReading? before = lease.Last;
            if (before?.Holder != holder || await requestStamp(lease.Election, timeout) is not { } stamp) return;
            if (stamp == LeaseStamp.Of(before))
            {
                lease.Confirm(holder);
                return;
            }

            bool hasChangedHere = (await lease.ReadAsync(timeout)).Version != before.Version;
            if (hasChangedHere) return;
            _foreign = holder;
            routing.Copies.StoreDiffers(holder);
        }
    }

    private async Task<bool> WaitForReadAsync()
    {
        TimeSpan wait = MaxReadWait - (_silence?.Elapsed ?? TimeSpan.Zero);
        Task<bool> read = _read.RequestAsync(ReadAsync);
        await ((Task)read).WaitAsync(wait.AtLeast(TimeSpan.Zero)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompleted && await read;
    }

    private async Task ReadAsync(CancellationToken timeout)
    {
        _silence ??= Stopwatch.StartNew();
        try
        {
            await lease.ReadAsync(timeout);
            _silence = null;
            _forbidden = null;
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient && routing.IsGateway && lease.Last is null)
        {
            // A gateway may lack only the permission for the seats. Any other cause also fails this read.
            await new GroupDocument(routing.Election).ReadAsync(timeout);
            _forbidden = Stopwatch.StartNew();
            routing.Failures.For(routing.Election.Name).GroupPartlyObserved(
                routing.Election.Name, "a copied database, and forwards requests without checking their owner's lease", exception.Message);
        }
    }

    private void NoteVacancy(LeaderInfo holder)
    {
        Vacancy? vacancy = _vacancy;
        if (vacancy?.Holder != holder) _vacancy = new Vacancy(holder, Stopwatch.GetTimestamp());
        else if (Stopwatch.GetElapsedTime(vacancy.Since) > LeaseDuration) routing.Copies.StaysListed(holder);
    }

    /// <summary>Since when requests have been waiting for a holder that has no lease.</summary>
    private sealed record Vacancy(LeaderInfo Holder, long Since);
}
