using Google.Protobuf;
using Tenure.Cli.Clients;
using Tenure.Etcd;
using Tenure.Protocols;
using Tenure.Protocols.Schedules;
using Tenure.Jobs;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Doctor;

/// <summary>Reads the records of scheduled jobs from one member, and estimates how much history they write.</summary>
/// <param name="member">The member.</param>
/// <param name="now">This machine's time, in milliseconds of Unix time.</param>
internal sealed class JobSurvey(MemberClient member, long now)
{
    /// <summary>So many jobs are read: those that were written last.</summary>
    private const int MaxJobs = 1000;

    /// <summary>So many keys are searched for them.</summary>
    private const int MaxKeys = 100_000;

    /// <summary>So many records of the largest size fit into a response of 4 MiB.</summary>
    private const int JobsPerRequest = 25;

    private const long Day = TimeSpan.MillisecondsPerDay;

    private static readonly string FirstPage = CatalogFormat.PageKey(0);

    /// <summary>Most jobs share a few schedules, and counting a day of seconds takes time.</summary>
    private readonly Dictionary<(string Expression, string TimeZone), int> _ticksPerDay = [];

    /// <param name="compacted">The revision up to which the member has compacted its history; null if it does not say.</param>
    public async Task<JobLoad> ReadAsync(long? compacted, CancellationToken cancellationToken)
    {
        KeyValue[] all = await EtcdRecord.ListKeysAsync(page => RangeAsync(page, cancellationToken), ScheduleFormat.Key, FirstPage)
            .Take(MaxKeys).ToArrayAsync(cancellationToken);
        KeyValue[] keys = [.. (await WithoutFormerTenantsAsync(all, cancellationToken)).OrderByDescending(key => key.ModRevision)];
        List<(KeyValue Record, FoundJob Job)> found = [];
        foreach (KeyValue[] batch in keys.Take(MaxJobs).Chunk(JobsPerRequest))
        {
            TxnRequest read = new() { Success = { batch.Select(key => new RequestOp { RequestRange = Single(key) }) } };
            TxnResponse response = await member.CallAsync(EtcdMethods.Txn, read, TxnResponse.Parser, cancellationToken);
            found.AddRange(response.Responses.SelectMany(each => each.ResponseRange.Kvs)
                .Where(IsJob).Select(record => (record, Estimate(record))));
        }

        found.Sort((first, second) => second.Job.BytesPerDay.CompareTo(first.Job.BytesPerDay));
        double? keptDays = compacted > 0 && found is [(var busiest, { WritesPerDay: > 0 } job), ..]
            ? await CountVersionsAsync(busiest, compacted.Value, cancellationToken) / job.WritesPerDay
            : null;
        return new JobLoad([.. found.Select(each => each.Job)], IsPartial: keys.Length > MaxJobs || all.Length == MaxKeys, keptDays);
    }

    private static string? NameOf(KeyValue record) => RecordKey.ElectionOf(record.Key.Span, ScheduleFormat.Key);

    private static bool IsJob(KeyValue record) =>
        ScheduleFormat.ReadStored(record.Value.Span) is null or { AliasOf: null, IsRemoved: false };

    private static RangeRequest Single(KeyValue record) => new() { Key = record.Key, Serializable = true };

    private Task<RangeResponse> RangeAsync(RangeRequest request, CancellationToken cancellationToken) =>
        member.RangeAsync(new RangeRequest(request) { Serializable = true }, cancellationToken);

    /// <summary>Returns the keys of the jobs. Those of former tenants would use up the limit.</summary>
    private async Task<IEnumerable<KeyValue>> WithoutFormerTenantsAsync(KeyValue[] keys, CancellationToken cancellationToken)
    {
        Dictionary<string, KeyValue> jobs = [];
        Dictionary<string, HashSet<string>> catalogs = [];
        foreach (KeyValue key in keys)
        {
            if (NameOf(key) is { } job) jobs[job] = key;
            else await AddCatalogAsync(RecordKey.ElectionOf(key.Key.Span, FirstPage)!);
        }

        return (await new FormerTenants(jobs.Keys).ExcludeAsync(catalogs, ReadJobAsync)).Select(name => jobs[name]);

        async Task AddCatalogAsync(string set)
        {
            HashSet<string> names = [];
            for (int number = 0; await ReadValueAsync(set, CatalogFormat.PageKey(number)) is { } stored; number++)
            {
                if (RecordHeader.Length(stored.Span) is not { } header) return;
                if (CatalogFormat.Read(stored.Span[header..], out _) is not { } page) return;
                names.UnionWith(page.Names);
            }

            catalogs[set] = names;
        }

        async Task<ScheduleState?> ReadJobAsync(string job) =>
            await ReadValueAsync(job, ScheduleFormat.Key) is { } stored ? ScheduleFormat.ReadStored(stored.Span) : null;

        async Task<ByteString?> ReadValueAsync(string election, string key)
        {
            RangeRequest request = new() { Key = ByteString.CopyFromUtf8(RecordKey.Of(election, key)) };
            return (await RangeAsync(request, cancellationToken)).Kvs.FirstOrDefault()?.Value;
        }
    }

    /// <summary>Returns how many versions of the record were written since the last compaction.</summary>
    private async Task<double> CountVersionsAsync(KeyValue record, long compacted, CancellationToken cancellationToken)
    {
        RangeRequest oldest = Single(record);
        oldest.Revision = compacted;
        try
        {
            return record.Version - ((await member.RangeAsync(oldest, cancellationToken)).Kvs.FirstOrDefault()?.Version ?? 0);
        }
        catch (EtcdException exception) when (exception.Status == EtcdErrors.Compacted)
        {
            return 0; // There was another compaction just now.
        }
    }

    /// <summary>A job that is paused, or that nobody has run for a day, writes nothing.</summary>
    private FoundJob Estimate(KeyValue record)
    {
        if (ScheduleFormat.ReadStored(record.Value.Span) is not { IsPaused: false, Next: { } next } state || now - next > Day)
            return new FoundJob(NameOf(record)!, WritesPerDay: 0, BytesPerDay: 0);

        // A new job's record grows until it has all of its last runs.
        ScheduleState full = state.Last is { } last ? state with { Runs = [.. Enumerable.Repeat(last, ScheduleState.MaxRuns)] } : state;
        long size = record.CalculateSize() + ScheduleFormat.Write(full).Length - ScheduleFormat.Write(state).Length;
        long writes = 2L * TicksPerDay(state, next);
        return new FoundJob(NameOf(record)!, writes, writes * size);
    }

    /// <summary>Counts the day from the next tick on, so a job for weekdays is also found on a Sunday.</summary>
    private int TicksPerDay(ScheduleState state, long next)
    {
        if (_ticksPerDay.TryGetValue((state.Expression, state.TimeZone), out int count)) return count;
        Timetable? ticks = Timetable.Parse(state.Expression, TimeZones.OfRecord(state.TimeZone) ?? TimeZoneInfo.Utc, out _);
        for (long? tick = next; tick < next + Day; tick = ticks?.NextAfter(tick.Value)) count++;
        return _ticksPerDay[(state.Expression, state.TimeZone)] = count;
    }
}

/// <param name="Jobs">Those that write most come first.</param>
/// <param name="IsPartial">Whether there may be more jobs.</param>
/// <param name="KeptDays">How many days of the first job's history the store has; null if no compaction is known.</param>
internal sealed record JobLoad(IReadOnlyList<FoundJob> Jobs, bool IsPartial, double? KeptDays);

internal sealed record FoundJob(string Name, long WritesPerDay, long BytesPerDay);
