using Tenure.Dashboard;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>Reads the reports of all replicas, and requests new ones while somebody has the page open.</summary>
internal sealed class ApplicationReplicas(LocalReplica self, ReadCache cache, bool isDevelopment)
{
    public async Task<ReplicaPage> ReadAsync()
    {
        // Most replicas are in the first list.
        Reading<ReplicaEntry[]>[] lists = await Task.WhenAll(self.ListOwners.Select((owner, index) =>
            cache.GetAsync(owner, index == 0 ? ReadCache.Live : ReadCache.Recent, timeout => ReadListAsync(owner, timeout))));
        DateTimeOffset now = cache.Now;
        ReplicaEntry[] entries = [.. lists.SelectMany(list => list.Value ?? [])
            .OrderByDescending(entry => entry.AliveAt)
            .Prepend(new ReplicaEntry(self.Describe(quotesExceptions: true), now, RequestedAt: null))
            .DistinctBy(entry => entry.Report.Id)];
        return new ReplicaPage([.. entries.Where(entry => !entries.Any(next => Replaces(next, entry))).Select(ToRow)], NoteOf(lists));

        ReplicaRow ToRow(ReplicaEntry entry) => new(entry.Report.Names[0], entry.StateAt(now), entry.AliveAt, entry.Report)
        {
            Crashes = isDevelopment ? 0 : entries.Count(earlier => Replaces(entry, earlier)),
        };

        // Stopping a debugger kills the process, and the next one has another id in its name.
        bool Replaces(ReplicaEntry next, ReplicaEntry earlier) =>
            earlier.RequestedAt is not null && next.Report.Started > earlier.AliveAt && next.Report.Started > earlier.Report.Started
            && (next.Report.Names[0] == earlier.Report.Names[0] || isDevelopment);
    }

    private static string? NoteOf(Reading<ReplicaEntry[]>[] lists)
    {
        if (lists.FirstOrDefault(list => list.Error is not null)?.Error is { } error)
        {
            return $"Other replicas and their problems may be missing, because the record '{ReplicaDocument.Key}' cannot be used: "
                + OneLine.Of(error.Message);
        }

        bool isFull = lists.Any(list => list.Value!.Length >= ReplicaDocument.MaxEntries);
        return isFull ? $"Only {ReplicaDocument.MaxEntries} replicas can report, so others and their problems may be missing." : null;
    }

    private async Task<ReplicaEntry[]> ReadListAsync(HostedElection owner, CancellationToken timeout)
    {
        ReplicaEntry[] entries = [];
        await new ReplicaDocument(owner.Election).UpdateAsync(
            seen =>
            {
                DateTimeOffset now = cache.Now;
                entries = [.. seen.State.Where(entry => !entry.IsExpired(now))];
                if (entries.Any(entry => entry.NeedsRequest(now))) entries = [.. entries.Select(entry => entry.WithRequest(now))];
                return seen.Version is not null && entries.SequenceEqual(seen.State) ? null : entries;
            },
            timeout);
        return entries;
    }
}

/// <summary>All replicas, and why some may be missing.</summary>
internal sealed record ReplicaPage(IReadOnlyList<ReplicaRow> Rows, string? Note)
{
    private IEnumerable<ReplicaReport> Reports => Rows.Select(row => row.Report).OfType<ReplicaReport>();

    public HashSet<string> FailedJobs() => [.. Reports.SelectMany(report => report.FailedJobs)];

    public DateTimeOffset? StartOf(ElectionRow election) => Reports.SelectMany(report => report.Leaderships)
        .FirstOrDefault(leadership => leadership.Election == election.Name && leadership.Token == election.Token)?.Since;

    /// <summary>Adds those of these candidates that have no report, such as replicas of an earlier version, and sorts all.</summary>
    public ReplicaPage With(IEnumerable<string?> candidates)
    {
        IEnumerable<ReplicaRow> unreported = candidates.OfType<string>().Select(CandidateAddress.NameOf)
            .Except(Reports.SelectMany(report => report.Names))
            .Select(name => new ReplicaRow(name, ReplicaState.Unreported, AliveAt: null, Report: null));
        return this with { Rows = [.. Rows.Concat(unreported).OrderBy(row => row.Name, StringComparer.Ordinal).ThenBy(IdOf)] };

        static Guid? IdOf(ReplicaRow row) => row.Report?.Id;
    }
}

internal sealed record ReplicaRow(string Name, ReplicaState State, DateTimeOffset? AliveAt, ReplicaReport? Report)
{
    /// <summary>How many processes with this name have recently ended without a graceful stop.</summary>
    public int Crashes { get; init; }
}
