using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Tenure.Dashboard;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>Reads the reports of all replicas, and requests new ones while somebody has the page open.</summary>
internal sealed class ApplicationReplicas(LocalReplica self, ReadCache cache, bool isDevelopment)
{
    /// <summary>The last that each replica has declared. An outage must not hide its works.</summary>
    private readonly ConcurrentDictionary<(string Application, Guid Replica), ReportedApplication> _declared = [];

    public async Task<ReplicaPage> ReadAsync()
    {
        // Most replicas are in the first list.
        HostedElection[] owners = [.. self.ListOwners];
        Reading<ReplicaEntry[]>[] lists = await Task.WhenAll(owners.Select((owner, index) => cache.GetAsync(
            owner,
            index == 0 || owner.Registration.IsApplication ? ReadCache.Live : ReadCache.Recent,
            timeout => ReadListAsync(owner, timeout))));
        foreach ((HostedElection owner, var list) in owners.Zip(lists).Where(each => each.Second.Value is not null))
            Remember(owner.Name, list.Value!);
        DateTimeOffset now = cache.Now;
        ReplicaEntry[] entries = [.. lists.SelectMany(list => list.Value ?? [])
            .OrderByDescending(entry => entry.AliveAt)
            .Prepend(new ReplicaEntry(self.Describe(quotesExceptions: true), now, RequestedAt: null))
            .DistinctBy(entry => entry.Report.Id)];
        ReplicaRow[] rows = [.. entries.Where(entry => !entries.Any(next => Replaces(next, entry))).Select(ToRow)];
        var own = self.Hosted.Where(hosted => hosted.Registration.IsApplication)
            .Select(application => (application.Name, Has: self.DescribeApplication(application)));
        var others = _declared.Select(each => (Name: each.Key.Application, Has: AsCurrent(each.Key.Replica, each.Value)));
        return new ReplicaPage(rows, NoteOf(lists))
        {
            Applications = own.Concat(others).ToLookup(each => each.Name, each => each.Has),
            IsUnreachable = lists.Any(list => list.IsOutage),
        };

        // A dead worker's jobs are overdue, because it has declared them. But its findings are old.
        ReportedApplication AsCurrent(Guid replica, ReportedApplication declared) =>
            rows.Any(row => row.Report!.Id == replica && row.State != ReplicaState.Silent) ? declared : declared with { Findings = [] };

        ReplicaRow ToRow(ReplicaEntry entry) => new(
            entry.Report.Names[0], entry.StateAt(now, entries.Length), entry.AliveAt, entry.Report with { Declares = null })
        {
            Crashes = isDevelopment ? 0 : entries.Count(earlier => Replaces(entry, earlier)),
        };

        // Stopping a debugger kills the process, and the next one has another id in its name.
        bool Replaces(ReplicaEntry next, ReplicaEntry earlier) =>
            earlier.RequestedAt is not null && next.Report.Started > earlier.AliveAt && next.Report.Started > earlier.Report.Started
            && (next.Report.Names[0] == earlier.Report.Names[0] || isDevelopment);
    }

    /// <summary>Takes a replica out or puts it back, and returns when it has accepted that.</summary>
    public async Task ChangeAsync(string name, string verb, ActionRequest request, CancellationToken timeout)
    {
        if (verb is not ("take-out" or "put-back")) throw RefusalException.NotFound($"A replica has no action '{verb}'.");
        ReplicaReport[] found = [.. (await ReadAsync()).Rows.Where(row => row.Name == name && row.State != ReplicaState.Silent)
            .Select(row => row.Report!).Where(report => request.Id is null || report.Id == request.Id)];
        if (found.Length > 1) throw RefusalException.BadRequest($"Several replicas have the name '{name}'. Add 'id'.");
        if (found is not [{ Id: var id }] || !await TrySetAsync(id, isTakenOut: verb == "take-out", timeout))
            throw RefusalException.NotFound($"This application has no replica '{name}' that responds.");
    }

    private async Task<bool> TrySetAsync(Guid replica, bool isTakenOut, CancellationToken timeout)
    {
        if (replica == self.Id)
        {
            self.Control?.Set(isTakenOut, "an operator");
            return true;
        }

        foreach (HostedElection owner in self.ListOwners)
        {
            ReplicaQuery query = new(owner.Election, LocalReplica.ClockOf(owner.Services));
            if (await query.TrySetAsync(replica, isTakenOut, timeout)) return true;
        }

        return false;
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

    private void Remember(string application, ReplicaEntry[] list)
    {
        foreach (var key in _declared.Keys.Where(key => key.Application == application && !list.Any(each => each.Report.Id == key.Replica)))
            _declared.TryRemove(key, out _);
        foreach (ReplicaReport report in list.Select(entry => entry.Report).Where(report => report.Id != self.Id))
        {
            if (report.Declares is { } declared) _declared[(application, report.Id)] = declared;
        }
    }

    private async Task<ReplicaEntry[]> ReadListAsync(HostedElection owner, CancellationToken timeout)
    {
        ReplicaEntry[] entries = [];
        await new ReplicaDocument(owner.Election).UpdateAsync(
            seen =>
            {
                DateTimeOffset now = cache.Now;
                entries = [.. seen.State.Where(entry => !entry.IsExpired(now))];
                bool needsRequest = entries.Any(entry => entry.NeedsRequest(now, seen.State.Length));
                if (needsRequest) entries = [.. entries.Select(entry => entry.WithRequest(now))];
                return seen.Version is not null && entries.SequenceEqual(seen.State) ? null : entries;
            },
            timeout);
        return entries;
    }
}

/// <summary>All replicas, and why some may be missing.</summary>
internal sealed record ReplicaPage(IReadOnlyList<ReplicaRow> Rows, string? Note)
{
    /// <summary>What the replicas have of each application, by its name.</summary>
    [JsonIgnore]
    public ILookup<string, ReportedApplication> Applications { get; init; } = null!;

    [JsonIgnore]
    public bool IsUnreachable { get; init; }

    private IEnumerable<ReplicaReport> Reports => Rows.Select(row => row.Report).OfType<ReplicaReport>();

    public DateTimeOffset? StartOf(ElectionRow election) => Reports.SelectMany(report => report.Leaderships)
        .FirstOrDefault(leadership => leadership.Election == election.Name && leadership.Token == election.Token)?.Since;

    /// <summary>Adds those of these candidates that have no report, such as replicas without the permission, and sorts all.</summary>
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
