using System.Data.Common;
using Tenure.Groups;
using Tenure.Jobs;
using Tenure.Protocols.Groups;
using Tenure.Protocols.Schedules;

namespace Tenure.Repair;

/// <summary>An election, with its job's record if it has one.</summary>
/// <remarks>Only a replica that runs the job has its plan.</remarks>
internal readonly record struct Subject(string Election, ScheduleState? State, SchedulePlan? Plan = null);

/// <summary>
/// Compares leases, records, fences and positions, for the health check and the repair alike. Leaders go on meanwhile, so it reads
/// against the order of their writes: the record before the database, and the database before the lease.
/// </summary>
internal sealed class Comparison(RepairTarget target)
{
    private static readonly RetryPolicy Retries = new() { MaxAttempts = 3 };

    /// <summary>Whether a record's token may stand in for the lease where only a campaign would show that.</summary>
    public bool TrustsRecords { get; init; }

    /// <summary>Gets each job that has committed, with its position in the first such database.</summary>
    public Func<Subject, long, CancellationToken, Task>? OnPosition { get; init; }

    /// <summary>Whether it has met a fence whose databases only the work knows.</summary>
    public bool HasSkippedFence { get; private set; }

    /// <summary>The file that has the elections of the last database that it has read, or null.</summary>
    public string? FileOfElections { get; private set; }

    private LeaderElection Owner => target.Owner;

    public async Task<List<Difference>> OfElectionsAsync(IEnumerable<Subject> subjects, CancellationToken cancellationToken)
    {
        List<Difference> found = [];
        foreach (Subject[] batch in subjects.Chunk(BatchRaise.MaxSize))
        {
            List<Fenced> rows = [];
            foreach (IFence fence in target.Fences) rows.AddRange(await ReadAsync(fence, batch, cancellationToken));
            foreach (Subject job in batch)
            {
                foreach (IFence fence in target.FurtherFences?[job.Election] ?? [])
                    rows.Add(await ReadSingleAsync(job.Election, fence, cancellationToken));
            }

            ILookup<string, Fenced> fenced = rows.ToLookup(row => row.Election);
            foreach (Subject[] some in batch.Chunk(RepairTarget.MaxRequests))
                found.AddRange((await Task.WhenAll(some.Select(CompareAsync))).SelectMany(each => each).OfType<Difference>());

            async Task<Difference?[]> CompareAsync(Subject subject)
            {
                Fenced[] own = [.. fenced[subject.Election]];
                if (OnPosition is not null && own.FirstOrDefault(row => row.Position?.Tick >= 0)?.Position is { } position)
                    await OnPosition(subject, position.Tick, cancellationToken);
                return [await CompareTokensAsync(subject, own, cancellationToken), FindFuture(subject, own), FindLosses(subject, own)];
            }
        }

        return found;
    }

    public async Task<List<Difference>> OfGroupAsync(CancellationToken cancellationToken)
    {
        long highest = 0;
        foreach (IFence fence in target.Fences)
            highest = Math.Max(highest, (await fence.GetStatusAsync(cancellationToken)).Highest?.Number ?? 0);

        // A group's next token is also at least the date.
        GroupState group = (await new GroupDocument(Owner).ReadAsync(cancellationToken)).State;
        long reached = Math.Max(Math.Max(group.Version, Owner.Options.TokensAbove), Owner.Clock.Date);
        return highest > reached ? [new Difference.FenceAhead(target.Name, highest, reached)] : [];
    }

    private Difference.EffectsLost? FindLosses(Subject subject, Fenced[] fenced)
    {
        if (subject.State is not { IsRemoved: false } state) return null;
        List<Loss> losses = [];
        foreach (Fenced row in fenced)
        {
            if (MarkAhead(state, row.Position, row.Highest) is { } mark)
                losses.Add(new Loss(mark, row.Position!.Value.Tick, (DatabaseFence)row.Fence));
        }

        return Loss.List(state, losses).Lost is { } lost ? new(subject.Election, lost, [.. losses]) : null;
    }

    private CommitMark? MarkAhead(ScheduleState? state, FoundPosition? position, long highest)
    {
        if (state is null || position is null) return null;

        // Each leader raises the fence before it claims the job, so a lower fence shows that this database has gone back. But the
        // command may have been given the database of another tenant.
        bool isOwn = target.Fences.Count == 1 && (target.IsHosted || highest > 0);
        bool hasGoneBack = highest < state.Token || state.Commits is [{ UnrecordedAfter: not null }];
        return LostEffects.MarkAhead(state, position.Value, acceptsOther: isOwn && hasGoneBack);
    }

    private Difference.TickAhead? FindFuture(Subject subject, Fenced[] fenced)
    {
        long now = target.Now;
        Fenced[] ahead = [.. fenced.Where(row => row.Position?.Tick > now)];
        long latest = ahead.Select(row => row.Position!.Value.Tick).Append(subject.State?.Cursor ?? 0).Max();
        if (latest - now <= JobVerdict.MinGrace) return null;
        return new(subject.Election, latest, [.. ahead.Select(row => (DatabaseFence)row.Fence)]);
    }

    private async Task<Difference.FenceAhead?> CompareTokensAsync(Subject subject, Fenced[] fenced, CancellationToken cancellationToken)
    {
        long highest = fenced.Select(row => row.Highest).Append(0).Max();
        if (highest <= Owner.Options.TokensAbove) return null;
        using LeaderElection? sibling = subject.Election == Owner.Name ? null : Owner.OpenJob(subject.Election);
        LeaderElection election = sibling ?? Owner;
        long? reached = await Owner.Runtime.RetryAsync(token => TokenLift.ReadReachedAsync(election, token), Retries, cancellationToken);
        if (reached is null && TokenLift.IsPossible(Owner) && !(TrustsRecords && await IsClaimedAsync()))
            reached = await TokenLift.ProbeAsync(Owner, subject.Election, cancellationToken);
        return highest > reached ? new(subject.Election, highest, reached.Value) : null;

        async Task<bool> IsClaimedAsync() =>
            subject.State?.Token >= highest || (await new ScheduleDocument(election).ReadAsync(cancellationToken)).State?.Token >= highest;
    }

    private async Task<List<Fenced>> ReadAsync(IFence fence, Subject[] batch, CancellationToken cancellationToken)
    {
        if (fence is not IMultiElectionFence) return [await ReadSingleAsync(target.Name, fence, cancellationToken)];
        List<Fenced>? rows = fence is DatabaseFence database ? await database.UseAsync(ReadRowsAsync, cancellationToken) : null;
        HasSkippedFence |= rows is null;
        return rows ?? [];

        async Task<List<Fenced>> ReadRowsAsync(SqlFence sql, DbConnection connection)
        {
            Dictionary<string, long> tokens = await sql.ReadHighestAsync(connection, batch.Select(job => job.Election), cancellationToken);
            FileOfElections = sql.Row(connection, sql.Scope).Provider.FindElectionFile(connection);
            Dictionary<string, FoundPosition?> positions = [];
            try
            {
                foreach ((string job, ScheduleState? state, _) in batch.Where(job => target.HasJobs && HasRun(job, tokens)))
                {
                    JobPosition position = sql.PositionOf(connection, job);
                    FoundPosition? read = await position.ReadAsync(cancellationToken);
                    bool isSuspect = MarkAhead(state, read, tokens.GetValueOrDefault(job)) is not null;
                    positions[job] = isSuspect ? await position.ReadAsWriterAsync(cancellationToken) : read;
                }
            }
            catch (DbException exception) when (IsUnused(sql.Classify(connection, exception)))
            {
                // No job commits its ticks here.
            }

            await sql.EndReadsAsync(connection, cancellationToken);
            return [.. batch.Select(job => job.Election)
                .Select(job => new Fenced(job, fence, tokens.GetValueOrDefault(job), positions.GetValueOrDefault(job)))];
        }
    }

    private static async Task<Fenced> ReadSingleAsync(string election, IFence fence, CancellationToken cancellationToken) =>
        new(election, fence, (await fence.GetStatusAsync(cancellationToken)).Highest?.Number ?? 0);

    private static bool HasRun(Subject job, Dictionary<string, long> tokens) =>
        tokens.GetValueOrDefault(job.Election) > 0 || job.State?.Commits is not null;

    private bool IsUnused(SqlErrorKind error) => error == SqlErrorKind.NoTable || (error == SqlErrorKind.Denied && target.IsHosted);

    /// <summary>What one fence has of one election.</summary>
    private sealed record Fenced(string Election, IFence Fence, long Highest, FoundPosition? Position = null);
}
