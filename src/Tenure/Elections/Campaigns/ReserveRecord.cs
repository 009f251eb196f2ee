using Microsoft.Extensions.Logging;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// Lets a candidate take the election from the <i>reserves</i>: the hosts that take part without work. They campaign only while this
/// record is open, and hand over when it is not. Every other candidate closes it while it waits. See docs/dev/adr/0098.
/// </summary>
/// <remarks>
/// The content is <c>open</c>, <c>closing</c> or <c>closed</c>. A campaign that must not wait for a rival closes it only when it has
/// won, so that its peers can tell it from a reserve. Only a reserve creates the record, so most elections have none.
/// </remarks>
internal sealed partial class ReserveRecord(LeaderElection election)
{
    public const string Key = "tenure-reserve";
    public const string Open = "open";

    private const string Closing = "closing";
    private const string Closed = "closed";

    private readonly ElectionRuntime _runtime = election.Runtime;
    private readonly Pulse _ownCampaign = new(election.Runtime);
    private bool _hasCampaigned;

    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    public Document<string?> Document => field ??= new TextDocument(election.OpenRecord(Key));

    /// <summary>Is cancelled when the application next campaigns with this candidate, which needs no record to see that.</summary>
    public CancellationToken NextOwnCampaign => _ownCampaign.Next;

    /// <summary>Whether the application has campaigned with this candidate.</summary>
    public bool HasCampaigned => Volatile.Read(ref _hasCampaigned);

    /// <summary>Whether this candidate campaigns or leads as a reserve.</summary>
    public bool IsReserve { get; set; }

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
        StopOwnReserve();
        if (isUrgent) StartClosing();
        return new ReserveRequest(election);
    }

    /// <summary>Tells all others that a candidate which is no reserve waits or leads.</summary>
    public void StartClosing() => _ = _runtime.Run(() => TryChangeAsync(Closed, election.Disposed));

    /// <summary>Asks the reserves to hand over. Returns false if no reserve leads, or if another candidate will follow it.</summary>
    public Task<bool> RequestHandoverAsync(CancellationToken cancellationToken) => TryChangeAsync(Closing, cancellationToken);

    /// <summary>Returns false if the record is closed, missing or out of reach.</summary>
    private async Task<bool> TryChangeAsync(string state, CancellationToken cancellationToken)
    {
        try
        {
            string? found = null;
            await Document.UpdateAsync(Change, cancellationToken);
            return found is Open or Closing;

            string? Change(Versioned<string?> seen)
            {
                found = seen.State;
                return found is Open or Closing && found != state ? state : null;
            }
        }
        catch (Exception exception)
        {
            // An election needs neither records nor a permission for them, and its campaign reports an outage.
            bool isNews = exception is not NotSupportedException && !cancellationToken.IsCancellationRequested
                && election.Health.ServiceError is null && election.Context.Family.IsFirstReport(eventId: 282);
            if (isNews) ReservesUnasked(election.Context.Log, election.Name, OneLine.Of(exception.Message));
            return false;
        }
    }

    [LoggerMessage(282, LogLevel.Information,
        "Election '{Election}': cannot use the record " + Key + ", so a leader without work would not hand over: {Trouble}")]
    private static partial void ReservesUnasked(ILogger logger, string election, string trouble);
}
