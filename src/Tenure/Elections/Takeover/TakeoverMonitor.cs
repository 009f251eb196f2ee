namespace Tenure.Takeover;

/// <summary>
/// Reports why a takeover would wait for the lease, for a candidate and its siblings. The election still works then, so these
/// are warnings, and do not change the health status.
/// </summary>
internal sealed class TakeoverMonitor(LeaderElection owner, PeerTable table) : IWorkloadMonitor
{
    public const string Unreachable = "beacon_unreachable";
    public const string Failing = "beacon_failing";

    private const int MaxNamed = 3;

    private readonly Lock _gate = new();
    private readonly string?[] _failures = new string?[(int)TakeoverPart.List + 1];

    /// <summary>The timestamp of each part's first transient error since its last success.</summary>
    private readonly Dictionary<TakeoverPart, long> _failingSince = [];

    /// <summary>Has at most one entry for each waiting campaign.</summary>
    private readonly List<BeaconRecord> _unreachableLeaders = [];

    private BeaconAddress[] _logged = [];

    public WorkloadStatus GetStatus()
    {
        lock (_gate)
        {
            List<ElectionProblem> warnings =
                [.. _failures.OfType<string>().Distinct().Select(failure => Warning(Failing, failure))];
            string[] peers = [.. table.Unreachable.Select(entry => (entry.Name, entry.Beacon))
                .Concat(_unreachableLeaders.Select(record => (Name: record.Leader.CandidateId, record.Beacon)))
                .DistinctBy(peer => peer.Beacon)
                .Select(peer => $"'{OneLine.Of(peer.Name)}' at {peer.Beacon}")];
            string more = peers.Length > MaxNamed ? $" and {peers.Length - MaxNamed} more" : "";
            if (peers.Length > 0)
                warnings.Add(Warning(Unreachable, $"cannot reach the beacon of {string.Join(" and ", peers.Take(MaxNamed))}{more}"));
            return new([]) { Warnings = warnings, Data = [("unreachable_beacons", peers.Length > 0 ? string.Join("; ", peers) : null)] };
        }

        static ElectionProblem Warning(string kind, string cause) => new(kind, $"a takeover may wait for the lease: {cause}");
    }

    /// <summary>Repeats the work until it returns or is cancelled, and never throws. Brief errors are not reported.</summary>
    /// <param name="settled">Called after each lasting failure, and at the end.</param>
    public async Task SuperviseAsync(
        LeaderElection election, TakeoverPart part, Func<CancellationToken, Task> work, Action? settled, CancellationToken over)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(over, election.Disposed);
        RetryPolicy policy = new() { MaxPause = election.Options.RetryDelay, OnRetry = OnRetry };
        do
        {
            Task attempt = election.Runtime.RetryAsync(work, policy, either.Token);
            await attempt.SuppressThrowing();
            bool isOver = over.IsCancellationRequested || election.Disposed.IsCancellationRequested;
            if (!isOver && attempt.Exception?.InnerException is { } exception) Failed(election, part, exception.Message);
            settled?.Invoke();
            if (isOver || attempt.IsCompletedSuccessfully) return;
        }
        while (await election.Runtime.TryDelayAsync(election.Options.LeaseDuration, either.Token));

        void OnRetry(Exception exception)
        {
            election.Context.Log.FastTakeoverRetries(election.Name, exception.Message);

            // Every leadership would otherwise wait for a list that may never work.
            if (part == TakeoverPart.List) settled?.Invoke();
            if (part != TakeoverPart.Standby && HasFailedForALease(part)) Failed(election, part, exception.Message);
        }
    }

    /// <summary>Logs only the first failure after a success, because each campaign finds a lasting cause again.</summary>
    public void Failed(LeaderElection election, TakeoverPart part, string message)
    {
        string cause = OneLine.Of(message);
        lock (_gate)
        {
            bool isKnown = _failures[(int)part] is not null || _failures.Contains(cause);
            _failures[(int)part] = cause;
            if (isKnown) return;
        }

        if (part == TakeoverPart.List) owner.Context.Log.PeerListFailed(owner.Name, cause);
        else election.Context.OncePerFamily(owner.Context.Log).FastTakeoverFailed(election.Name, cause);
    }

    public void Succeeded(TakeoverPart part)
    {
        lock (_gate)
        {
            _failures[(int)part] = null;
            _failingSince.Remove(part);
        }
    }

    /// <summary>A leader can be missing from the list, so the campaign that waits for it reports it.</summary>
    public void AddUnreachable(BeaconRecord leader)
    {
        lock (_gate) _unreachableLeaders.Add(leader);
    }

    public void RemoveUnreachable(BeaconRecord leader)
    {
        lock (_gate) _unreachableLeaders.Remove(leader);
    }

    /// <summary>Logs the listed peers that have become unreachable since the last call.</summary>
    public void LogUnreachablePeers()
    {
        PeerEntry[] peers = [.. table.Unreachable];
        foreach (PeerEntry peer in peers.ExceptBy(_logged, peer => peer.Beacon))
            owner.Context.Log.PeerUnreachable(owner.Name, OneLine.Of(peer.Name), peer.Beacon);
        _logged = [.. peers.Select(peer => peer.Beacon)];
    }

    private bool HasFailedForALease(TakeoverPart part)
    {
        TimeProvider time = owner.Runtime.Time;
        lock (_gate)
        {
            _failingSince.TryAdd(part, time.GetTimestamp());
            return time.GetElapsedTime(_failingSince[part]) >= owner.Options.LeaseDuration;
        }
    }
}

/// <summary>The parts of the fast takeover that fail and recover separately.</summary>
internal enum TakeoverPart
{
    Port,
    Consent,
    Standby,
    List,
}
