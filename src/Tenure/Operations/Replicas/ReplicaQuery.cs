namespace Tenure.Replicas;

/// <summary>Sends requests to the replicas of one <see cref="ReplicaDocument"/>, and waits for their responses (ADR 107).</summary>
/// <param name="owner">The candidate with the name of the application, or of an election outside any.</param>
/// <param name="clock">Dates the requests.</param>
internal sealed class ReplicaQuery(LeaderElection owner, TimeProvider clock)
{
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>A test's fake clock must not stop the wait.</summary>
    private readonly ElectionRuntime _runtime = ElectionRuntime.Of(time: null);

    private readonly ReplicaDocument _list = new(owner);

    /// <inheritdoc cref="ILeaderStatus.GetCandidatesAsync"/>
    public static async Task<IReadOnlyList<CandidateInfo>> GetCandidatesAsync(HostedElection hosted, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        LeaderElection owner = hosted.Services.Election(hosted.Registration.Application?.Name ?? hosted.Name);
        ReplicaReport[] reports = await new ReplicaQuery(owner, LocalReplica.ClockOf(hosted.Services)).GetReportsAsync(cancellationToken);

        // The reports differ in their age, so two of them can have a leadership.
        long? token = reports.Max(TokenOf);
        return
        [
            .. from report in reports
               from candidacy in report.Candidacies!
               where candidacy.Election == hosted.Name
               let isLeader = token is not null && TokenOf(report) == token
               orderby !isLeader
               select new CandidateInfo(candidacy.CandidateId, isLeader, report.Version, report.TenureVersion),
        ];

        long? TokenOf(ReplicaReport report) => report.Leaderships.FirstOrDefault(held => held.Election == hosted.Name)?.Token;
    }

    /// <summary>Returns the reports that were written after the call began, in the order of their names. It creates the list.</summary>
    public async Task<ReplicaReport[]> GetReportsAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = clock.GetUtcNow();
        ReplicaEntry[] requested = [];
        await _list.UpdateAsync(
            seen => requested = [.. seen.State.Where(entry => !entry.IsExpired(now)).Select(entry => entry.WithRequest(now))],
            cancellationToken);

        using TimeoutScope timeout = _runtime.StartTimeout(ReplicaEntry.MaxResponseTime(requested.Length), cancellationToken);
        for (Dictionary<Guid, ReplicaReport> responses = []; ;)
        {
            bool hasTime = await _runtime.TryDelayAsync(ReadInterval, timeout.Token);
            ReplicaEntry[] entries = (await _list.ReadAsync(cancellationToken)).State;
            foreach (ReplicaEntry entry in entries.Where(HasResponded)) responses[entry.Report.Id] = entry.Report;
            ILookup<bool, ReplicaEntry> byResponse = entries.ToLookup(entry => responses.ContainsKey(entry.Report.Id));

            // In a new list, only the time shows that no further replica will join.
            bool isComplete = requested.Any(entry => entry.HasOutlastedPoll(clock.GetUtcNow()));
            bool isAwaited = !isComplete || byResponse[false].Any(entry => entry.StateAt(now, entries.Length) != ReplicaState.Silent);
            if (hasTime && isAwaited) continue;
            return [.. byResponse[true].Select(entry => responses[entry.Report.Id]).OrderBy(each => each.Names[0], StringComparer.Ordinal)];
        }

        bool HasResponded(ReplicaEntry entry) => entry.Report.Candidacies is not null
            && !requested.Any(before => before.Report.Id == entry.Report.Id && before.RequestedAt == entry.RequestedAt);
    }

    /// <summary>Takes a replica out or puts it back, and returns when it has accepted that. Returns false if the list lacks it.</summary>
    public async Task<bool> TrySetAsync(Guid replica, bool isTakenOut, CancellationToken cancellationToken)
    {
        for (bool isSent = false; ; isSent = true)
        {
            ReplicaEntry? found = null;
            await _list.UpdateAsync(WithCommand, cancellationToken);
            if (found is null || IsAccepted(found)) return found is not null;
            await _runtime.DelayAsync(ReadInterval, cancellationToken);

            // A report from before the command may be outdated.
            bool IsAccepted(ReplicaEntry entry) => isSent && entry.TakeOut is null && entry.Report.IsTakenOut == isTakenOut;

            ReplicaEntry[]? WithCommand(Versioned<ReplicaEntry[]> seen)
            {
                found = seen.State.FirstOrDefault(entry => entry.Report.Id == replica);
                if (found is null || IsAccepted(found) || (isSent && found.TakeOut is not null)) return null;
                ReplicaEntry commanded = found.WithRequest(clock.GetUtcNow()) with { TakeOut = isTakenOut };
                return [.. seen.State.Select(entry => entry.Report.Id == replica ? commanded : entry)];
            }
        }
    }
}
