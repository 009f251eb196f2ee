using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>
/// What one leadership does about a <c>BackgroundService</c> that returns uncancelled. Without an election, the other replicas would have
/// gone on. So once no work runs here, the leader hands over to a replica whose service has not returned: see docs/dev/adr/0106.
/// </summary>
/// <param name="works">How many works the leadership runs, without its endpoints.</param>
/// <param name="restarts">Whether a handover stops the host.</param>
internal sealed class ReturnedServices(LeaderElection election, Leadership leadership, int works, bool restarts) : IDisposable
{
    private readonly Lock _gate = new();
    private int _running = works;
    private int _returned;

    /// <summary>Call it once for each work that returns uncancelled.</summary>
    /// <param name="service">The class, if the work is a <c>BackgroundService</c>.</param>
    public void OnReturned(string? service)
    {
        lock (_gate)
        {
            _running--;
            if (service is not null)
            {
                _returned++;
                election.Context.Log.ServiceReturned(election.Name, service, leadership.Token.Number);
                // Like a hang, and unlike a failure, this problem does not expire.
                election.Health.WorkHangs($"the service {service} has returned uncancelled; if that is intended, let it await its token");
            }

            if (_running > 0 || _returned == 0) return;
        }

        // A new process does not know that its service has returned, so one that always returns soon would restart all in turn.
        if (restarts && leadership.Worked < Turn.SoundLeadership) return;
        leadership.GaveUp ??= GiveUp.Finished;
        _ = election.Runtime.Run(HandOverAsync);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            for (; _returned > 0; _returned--) election.Health.HungWorkEnded();
        }
    }

    /// <summary>If the record does not say who waits, a release finds that out. Only the first is worth running the service anew.</summary>
    private async Task HandOverAsync()
    {
        if (!await election.Reserves.WaitForWorkerAsync(ifUnknown: !election.Succession.HasFinished, leadership.Lost)) return;
        leadership.HandOver(new("resigned") { LogEnd = log => log.FinishedLeaderHandsOver(election.Name, leadership.Token.Number) });
    }
}
