using Microsoft.Extensions.DependencyInjection;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Startup;

/// <summary>Gives an application's records to this host's environment, if nobody uses them (ADR 105).</summary>
/// <param name="own">The registration with the application's name.</param>
/// <param name="from">The environment that they belong to.</param>
internal sealed class EnvironmentChange(HostedElection own, EnvironmentCheck environment, string from, CancellationToken cancellationToken)
{
    private const int MaxRequests = 32;

    private readonly LeaderElection _owner = own.Election;
    private readonly List<JobSnapshot> _jobs = [];
    private string[] _applications = [];

    /// <exception cref="InvalidOperationException">The records belong to a third environment, or a host uses them.</exception>
    public async Task CheckAsync()
    {
        using LeaderElection candidate = _owner.OpenJob(ApplicationsRecord.Election);
        Applications stored = (await new ApplicationsRecord(candidate).ReadAsync(cancellationToken)).State;
        if (EnvironmentCheck.Names.Equals(from, environment.Mark))
            throw Refusal($"this host itself runs in {from}, so start it in the environment that is to get the records.");

        // A repetition changes nothing, because the jobs may have owed ticks to their new environment since.
        string present = environment.FindMark(stored)?.Name ?? (stored.Environment == "" ? from : stored.Environment);
        if (present != "" && !IsFrom(present) && !EnvironmentCheck.Names.Equals(present, environment.Mark))
            throw Refusal($"its records belong to {present}, and not to {OneLine.Of(from)}, so check the connection and that name.");
        _applications = [.. environment.Applications.Where(name => IsFrom(stored.Marks.GetValueOrDefault(name)?.Name ?? present))];
        if (_applications is []) return;

        string[] names =
            [.. stored.Owners.Keys.Where(name => _applications.ContainsAny(stored.Owners[name].Application, stored.Owners[name].Former))];
        await ReadJobsAsync(names);
        IEnumerable<string> steps = own.Services.GetServices<StartupStep>().SelectMany(step => _applications.Select(step.ElectionIn));
        await ThrowIfLedAsync([.. names.Union(steps).Union(_jobs.Where(job => job.Verdict.IsRunning).Select(job => job.Id))]);
        await ThrowIfAttendedAsync();
    }

    /// <summary>The new mark is the last write, so that no host starts on a copy of which only some jobs are reset.</summary>
    public async Task ApplyAsync(bool isCopy)
    {
        if (_applications is []) return;
        if (isCopy)
        {
            // This shuts out a host that the upgrade would admit.
            await MarkAsync(from);
            long now = Timetable.Now(own.Clock);
            await ForEachAsync(_jobs, job => ChangeAsync(job.Id, state => AdoptedRecord.Reset(state, Timetable.TicksOf, now)));
        }

        await MarkAsync(environment.Mark);
        own.Logger.EnvironmentChanged(own.Name, OneLine.Of(from), environment.Mark is "" ? "no environment" : environment.Mark);
    }

    private static async Task ForEachAsync<T>(IEnumerable<T> items, Func<T, Task> request)
    {
        foreach (T[] batch in items.Chunk(MaxRequests)) await Task.WhenAll(batch.Select(request));
    }

    private bool IsFrom(string name) => EnvironmentCheck.Names.Equals(name, from);

    private async Task ReadJobsAsync(string[] names)
    {
        HashSet<string> elections = [.. names];
        foreach (string application in _applications)
        {
            using LeaderElection set = _owner.OpenJob(application);
            elections.UnionWith(await new JobCatalog(set).ReadNamesAsync(cancellationToken));
        }

        try
        {
            // A removed job is in no catalog, and may return with its retry.
            ServiceRecord any = (ServiceRecord)_owner.OpenRecord(ScheduleFormat.Key);
            elections.UnionWith(JobListing.NamesIn(await any.ListElectionsAsync(cancellationToken))
                .Where(name => names.Contains(TenantJobName.Split(name).Source)));
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            // Not every backend can be listed, and the permission is optional.
        }

        await ForEachAsync(elections, async name =>
        {
            using JobHandle job = await JobHandle.OpenAsync(_owner, name, cancellationToken);
            if (job.State is not { AliasOf: null } state) return;
            bool hasMoved = state.Set is { } set && !_applications.Contains(set) && !names.Contains(name)
                && !names.Contains(TenantJobName.Split(name).Source);
            if (hasMoved) return;
            lock (_jobs) _jobs.Add(JobSnapshot.Of(name, state));
        });
    }

    /// <summary>A fresh copy has leases too, but nobody renews them.</summary>
    private async Task ThrowIfLedAsync(string[] elections)
    {
        Lazy<Task> expiry = new(() => _owner.Runtime.DelayAsync(_owner.MaxTakeover, cancellationToken));
        await ForEachAsync(elections, async name =>
        {
            using LeaderElection election = _owner.OpenJob(name);
            if (await election.GetLeaderAsync(cancellationToken) is null) return;
            if (!election.Backend.Capabilities.ReadersTimeLeases) await expiry.Value;
            if (await election.GetLivingLeaderAsync(cancellationToken) is { } leader)
                throw InUse($"'{OneLine.Of(leader.CandidateId)}' holds the lease of '{name}'");
        });
    }

    /// <summary>
    /// Between its ticks, a job set holds no lease. But its replicas acknowledge a report of a schedule, also those of version 0.1.1365.
    /// The tenant that has run last stands for all of its job.
    /// </summary>
    private async Task ThrowIfAttendedAsync()
    {
        string[] samples = [.. _jobs.Where(job => !job.State!.IsRemoved).OrderByDescending(job => job.State!.Cursor)
            .DistinctBy(job => TenantJobName.Split(job.Name).Source is [_, ..] source ? source : job.Name).Select(job => job.Id)];
        if (samples is []) return;
        long now = Timetable.Now(own.Clock);
        string runner = _owner.Options.CandidateId;
        await ForEachAsync(samples, job => ChangeAsync(
            job, state => state with { Rival = new(state.Expression, state.TimeZone, state.Set, runner, now, IsAcknowledged: false) }));

        // A replica that misses the announcement reads the catalog after one lease.
        await _owner.Runtime.DelayAsync(2 * _owner.Options.LeaseDuration, cancellationToken);
        string? attended = null;
        await ForEachAsync(samples, job => ChangeAsync(job, state =>
        {
            if (state.Rival is not { IsAcknowledged: false }) attended = job;
            return state with { Rival = null };
        }));
        if (attended is not null) throw InUse($"a replica attends to the job '{attended}'");
    }

    private async Task ChangeAsync(string election, Func<ScheduleState, ScheduleState> change)
    {
        using JobHandle job = await JobHandle.OpenAsync(_owner, election, cancellationToken);
        await job.ChangeAsync(state => state is { AliasOf: null } ? change(state) : state, cancellationToken);
    }

    private async Task MarkAsync(string name)
    {
        using LeaderElection candidate = _owner.OpenJob(ApplicationsRecord.Election);
        Dictionary<string, EnvironmentMark> marks = _applications.ToDictionary(each => each, _ => new EnvironmentMark(name, []));
        await new ApplicationsRecord(candidate).UpdateAsync(
            seen => seen.State with { Marks = seen.State.Marks.SetItems(marks) }, cancellationToken);
    }

    private InvalidOperationException InUse(string evidence) =>
        Refusal($"the records of {from} are in use, because {evidence}, so check the connection, or stop the hosts that use them.");

    private InvalidOperationException Refusal(string problem) => new($"AddTenure(\"{own.Name}\"): {problem}");
}
