using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Jobs;

namespace Tenure.Startup;

/// <summary>Decides whether this host's environment may use an application's records, and reports unnamed sharing (ADR 105).</summary>
/// <param name="own">The registration with the application's name.</param>
/// <param name="applications">That name, and then those of the former applications.</param>
/// <param name="shared">The environments that share the records on purpose.</param>
internal sealed class EnvironmentCheck(HostedElection own, string[] applications, ICollection<string> shared, bool allowsDevelopment)
    : IWorkloadMonitor
{
    public static readonly StringComparer Names = StringComparer.OrdinalIgnoreCase;

    private const string Shared = "environments_shared";
    private const long UpgradeTime = 7 * TimeSpan.MillisecondsPerDay;

    /// <summary>Records whose jobs have waited for longer have no host, so nobody shares them.</summary>
    private const long MaxDowntime = TimeSpan.MillisecondsPerHour;

    private readonly string _name = OneLine.Of(own.Services.GetService<IHostEnvironment>()?.EnvironmentName ?? "");
    private volatile string? _problem;

    public string[] Applications => applications;

    /// <summary>What this host stores as its environment. Integration tests often use the developer's own database.</summary>
    public string Mark => IsDevelopment || _name.Contains("Test", StringComparison.OrdinalIgnoreCase) ? "" : _name;

    public IEnumerable<string> ProblemKinds => [Shared];

    private bool IsDevelopment => Names.Equals(_name, Environments.Development) || Names.Equals(_name, "Local");

    private bool IsExempt => _name == "" || (Mark == "" && allowsDevelopment);

    private long Now => Timetable.Now(own.Services.GetService<TimeProvider>() ?? TimeProvider.System);

    public WorkloadStatus GetStatus() => new(_problem is { } problem ? [new(Shared, problem)] : []);

    /// <summary>A renamed application begins with the mark of its former name.</summary>
    public EnvironmentMark? FindMark(Applications stored) =>
        applications.Where(stored.Marks.ContainsKey).Select(name => stored.Marks[name]).FirstOrDefault();

    /// <summary>Returns the state with this host's mark, which is the same object if nothing is new.</summary>
    /// <param name="hasEarlierJobs">Whether a version that stores no environment at all has run the application's jobs.</param>
    /// <exception cref="BrokenOptionsException">The records belong to another environment.</exception>
    public async Task<Applications> JoinAsync(Applications stored, bool hasEarlierJobs)
    {
        if (IsExempt) return stored;
        Applications next = stored;
        foreach (string former in applications.Skip(1).Where(stored.Marks.ContainsKey)) await AdmitToAsync(former, stored.Marks[former]);
        await AdmitToAsync(own.Name, FindMark(stored) ?? FirstMark(stored, hasEarlierJobs));
        return next.Environment == "" && Mark != "" ? next with { Environment = Mark } : next;

        async Task AdmitToAsync(string application, EnvironmentMark mark)
        {
            EnvironmentMark admitted = await AdmitAsync(mark);
            bool isNew = Mark != "" && !stored.Marks.ContainsKey(application);
            if (isNew || !ReferenceEquals(admitted, mark)) next = next with { Marks = next.Marks.SetItem(application, admitted) };
        }
    }

    /// <summary>Reports the environments that no option names. It reads the record again for as long as they can change.</summary>
    public void Watch(Applications joined)
    {
        if (IsExempt || shared.Count > 0 || !Report(joined)) return;
        foreach (Registration election in Registration.AllIn(own.Services).Where(each => each.Application?.Name == own.Name))
            HostedElection.Find(own.Services, election.Name)?.Election.Health.SetMonitor(this);
        _ = own.Election.Runtime.Run(PollAsync);
    }

    private async Task PollAsync()
    {
        LeaderElection owner = own.Election;
        while (await owner.Runtime.TryDelayAsync(owner.Options.LeaseDuration, owner.Disposed))
        {
            try
            {
                using LeaderElection candidate = owner.OpenJob(ApplicationsRecord.Election);
                if (!Report((await new ApplicationsRecord(candidate).ReadAsync(owner.Disposed)).State)) return;
            }
            catch (Exception exception) when (exception is LeaderElectionException or ObjectDisposedException)
            {
                // The application's own requests report an outage.
            }
        }
    }

    /// <summary>Returns whether the report can still change.</summary>
    private bool Report(Applications stored)
    {
        EnvironmentMark mark = stored.Marks.GetValueOrDefault(own.Name) ?? new("", []);
        string? problem = mark.Others is not []
            ? $"hosts in {mark.Name} and {string.Join(" and ", mark.Others)} have used the application's records, so name all that may "
                + $"in TenureOptions.SharedEnvironments, or if {mark.Name} has left, call CorrectEnvironmentAsync(\"{mark.Name}\")"
            : null;
        if (problem is not null && problem != _problem) own.Logger.EnvironmentsShared(own.Name, problem);
        _problem = problem;
        return problem is not null || Now < mark.OpenUntil;
    }

    /// <summary>An earlier version has stored only the backend's first environment, and has let any other in.</summary>
    private EnvironmentMark FirstMark(Applications stored, bool hasEarlierJobs)
    {
        bool mayBeUpgraded = stored.Marks.IsEmpty || stored.Marks.Values.Any(mark => Now < mark.OpenUntil)
            || stored.Owners.Values.Any(owner => applications.Contains(owner.Application));
        if (stored.Environment == "" ? hasEarlierJobs : mayBeUpgraded) return new(stored.Environment, [], Now + UpgradeTime);

        // A developer's or a test's new application must stay out of a deployment's database too.
        return new(Mark == "" ? stored.Environment : "", []);
    }

    private async Task<EnvironmentMark> AdmitAsync(EnvironmentMark mark)
    {
        if (mark.Name == "") return Mark == "" ? mark : mark with { Name = Mark };
        bool isOwner = Names.Equals(mark.Name, _name);
        if (shared.Count > 0)
        {
            if (!isOwner && !(shared.Contains(_name, Names) && shared.Contains(mark.Name, Names))) throw Refusal(mark);

            // The owner's option ends the upgrade. Any other speaks only for its own environment.
            string[] others = [.. isOwner ? mark.Others.Intersect(shared, Names) : mark.Others.Except([_name], Names)];
            long openUntil = isOwner ? 0 : mark.OpenUntil;
            return others.Length == mark.Others.Length && openUntil == mark.OpenUntil ? mark : new(mark.Name, others, openUntil);
        }

        if (isOwner || mark.Others.Contains(_name, Names)) return mark;
        if (IsDevelopment || Now >= mark.OpenUntil || await IsAbandonedAsync()) throw Refusal(mark);
        return mark with { Others = [.. mark.Others, _name] };
    }

    /// <summary>Whether this host would run a tick that is long overdue, and nobody has attended to any job since, as in a copy.</summary>
    private async Task<bool> IsAbandonedAsync()
    {
        if (own.Registration.Workload is not JobSetWorkload set) return false;
        List<JobSnapshot> jobs = [];
        foreach (string application in applications)
        {
            using LeaderElection catalog = own.Election.OpenJob(application);
            jobs.AddRange((await JobListing.OfSetAsync(catalog, [], CancellationToken.None)).Jobs.Where(job => job.State is not null));
        }

        foreach (JobSnapshot running in jobs.Where(job => job.Verdict.IsRunning))
        {
            using LeaderElection election = own.Election.OpenJob(running.Id);
            if (await election.GetLivingLeaderAsync(CancellationToken.None) is not null) return false;
        }

        long? attended = jobs.Max(job => (long?)Math.Max(job.State!.Cursor, job.State.Last?.Started ?? 0));
        HashSet<string?> enabled = [.. set.Jobs.Values
            .Where(job => set.OptionsOf(job).Enabled).SelectMany(job => new[] { job.Name, set.OptionsOf(job).FormerName })];
        return jobs.Where(job => enabled.Contains(job.Name) || enabled.Contains(TenantJobName.Split(job.Name).Source))
            .Any(job => job.State!.NextStart is { } due && due >= attended && due < Now - MaxDowntime);
    }

    private BrokenOptionsException Refusal(EnvironmentMark mark)
    {
        string sharing = Mark == "" ? "set TenureOptions.AllowDevelopment" : "name both in TenureOptions.SharedEnvironments";
        return ApplicationCheck.Refusal(
            own.Name,
            $"this host runs in the environment {_name}, but its records belong to {mark.Name}, so use another database or backend, "
            + $"call AdoptCopyAsync(\"{mark.Name}\") if they are a copy, call CorrectEnvironmentAsync(\"{mark.Name}\") if they have "
            + $"always been this host's, or {sharing} to share the work.");
    }
}
