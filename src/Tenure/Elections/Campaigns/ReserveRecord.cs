using Microsoft.Extensions.Logging;
using Tenure.Records;
using static Tenure.ReserveState;

namespace Tenure;

/// <summary>
/// Lets a candidate take the election from a leader that does no work. The <i>reserves</i> are the hosts that take part without work.
/// They campaign only while this record is open, and hand over when it is not. Every other candidate closes it while it waits, and a
/// host with work closes it for good. See docs/dev/adr/0098.
/// </summary>
internal sealed partial class ReserveRecord(LeaderElection election)
{
    public const string Key = "tenure-reserve";

    private readonly ElectionRuntime _runtime = election.Runtime;
    private readonly Pulse _ownCampaign = new(election.Runtime);
    private volatile bool _isListed;
    private volatile bool _isRefused;
    private Task _change = Task.CompletedTask;
    private bool _hasCampaigned;

    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    public Document<string?> Document => field ??= new TextDocument(election.OpenRecord(Key));

    /// <summary>Is cancelled when the application next campaigns with this candidate, which needs no record to see that.</summary>
    public CancellationToken NextOwnCampaign => _ownCampaign.Next;

    /// <summary>Whether the application has campaigned with this candidate.</summary>
    public bool HasCampaigned => Volatile.Read(ref _hasCampaigned);

    /// <summary>Whether this candidate campaigns or leads as a reserve.</summary>
    public bool IsReserve { get; set; }

    /// <summary>Whether this candidate's host has work.</summary>
    public bool IsWorker { get; set; }

    /// <summary>The id under which the host lists itself while it waits. Only a host with a hosted service has one.</summary>
    public string? Id { get; set; }

    /// <summary>The token of this candidate's last leadership as a reserve.</summary>
    public FencingToken? LastToken { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Makes this candidate's own reserve hand over.</summary>
    public void StopOwnReserve()
    {
        Volatile.Write(ref _hasCampaigned, true);
        _ownCampaign.Raise();
    }

    /// <summary>Keeps the record closed until the result is disposed of.</summary>
    public IDisposable KeepClosed()
    {
        // A host that wins at once must still keep the reserves from following it.
        bool isUrgent = IsReserve || (election.Journal.IsHosted && !election.Context.IsShortLived);
        _isListed = Id is not null && !election.Succession.HasFinished;
        StopOwnReserve();
        if (isUrgent) StartClosing();
        return new ReserveRequest(election);
    }

    /// <summary>Tells all others that a candidate which is no reserve waits or leads.</summary>
    public void StartClosing() => _change = _runtime.Run(() => TryChangeAsync(Close, election.Disposed));

    /// <summary>Takes a host off the list when its campaign has ended. It also repeats a first write that has failed.</summary>
    public Task LeaveAsync()
    {
        if (!IsWorker) return Task.CompletedTask;
        _isListed = false;
        // A host that has finished wins only after all who wait have had their time, so those on the list have crashed.
        bool clears = election.Succession.HasFinished && election.Health.Leadership is not null;
        Task before = _change;
        return _change = _runtime.Run(async () =>
        {
            await before;
            await TryChangeAsync(found => clears ? WithWork([]) : Close(found), election.Disposed);
        });
    }

    /// <summary>Asks the reserves to hand over. Returns false if no reserve leads, or if another candidate will follow it.</summary>
    public async Task<bool> RequestHandoverAsync(CancellationToken cancellationToken) =>
        await TryChangeAsync(found => found is Open ? Closing : found, cancellationToken) is Open or Closing;

    /// <summary>Returns true as soon as a host waits whose service has not returned, and false if that will never be known.</summary>
    /// <param name="ifUnknown">The result if the record is missing or cannot be used.</param>
    /// <param name="cancellationToken">Ends the wait without an exception.</param>
    public async Task<bool> WaitForWorkerAsync(bool ifUnknown, CancellationToken cancellationToken)
    {
        try
        {
            await _change;
            RetryPolicy retries = new() { MaxTime = ifUnknown ? TimeSpan.Zero : TimeSpan.MaxValue };
            Versioned<string?> seen = await _runtime.RetryAsync(Document.ReadAsync, retries, cancellationToken);
            while (HasWork(seen.State) ? Waiting(seen.State).All(id => id == Id) : !ifUnknown)
                seen = await Document.ReadNextAsync(seen.Version, responded: null, cancellationToken);
            return true;
        }
        catch (Exception)
        {
            return ifUnknown && !cancellationToken.IsCancellationRequested;
        }
    }

    private string? Close(string? found)
    {
        // A login that may not create the record would otherwise fail again with each read.
        if (!IsWorker || (found is null && _isRefused)) return found is Open or Closing ? Closed : found;
        bool isListed = _isListed && !election.Succession.IsPaused;
        return WithWork(isListed ? Waiting(found).Union([Id!]) : Waiting(found).Except([Id ?? ""]));
    }

    /// <summary>Returns the state before the change, or null if the record is missing or out of reach.</summary>
    private async Task<string?> TryChangeAsync(Func<string?, string?> change, CancellationToken cancellationToken)
    {
        try
        {
            string? found = null;
            await Document.UpdateAsync(seen => change(found = seen.State) is var next && next != found ? next : null, cancellationToken);
            return found;
        }
        catch (Exception exception) when (exception is NotSupportedException or LeaderElectionException { LacksRecords: true })
        {
            // An election needs no records.
            return null;
        }
        catch (Exception exception)
        {
            // Nor does it need a permission for them, and its campaign reports an outage.
            if (cancellationToken.IsCancellationRequested || election.Health.ServiceError is not null) return null;
            _isRefused |= exception is LeaderElectionException { IsTransient: false };
            if (election.Context.Family.IsFirstReport(eventId: 282))
                ReservesUnasked(election.Context.Log, election.Name, OneLine.Of(exception.Message));
            return null;
        }
    }

    [LoggerMessage(282, LogLevel.Information,
        "Election '{Election}': cannot use the record " + Key + ", so a leader without work would not hand over: {Trouble}")]
    private static partial void ReservesUnasked(ILogger logger, string election, string trouble);
}
