using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure.Jobs;
using Tenure.Startup;

namespace Tenure.Application;

/// <summary>
/// What all calls of <c>AddTenure</c> with one name have declared. It only fills the registrations of <c>AddLeaderElection</c>.
/// Modules call in any order, so the database is looked up when the host starts.
/// </summary>
internal sealed class HostedApplication : IApplication
{
    /// <summary>The longest name of a tenant still fits after it.</summary>
    private const int MaxTenantJobLength = 64;

    private readonly OrderedDictionary<string, LeaderElectionBuilder> _elections = [];
    private readonly List<Action<LeaderElectionBuilder>> _setups = [];
    private readonly Dictionary<string, string> _uses = [];
    private readonly List<Func<string?>> _requirements = [];
    private readonly Func<string, LeaderElectionBuilder> _addElection;

    private HostedApplication(IServiceCollection services, string name, Func<string, LeaderElectionBuilder> addElection)
    {
        _addElection = addElection;
        Services = services;
        Name = name;
        Database = new(name);
        Own = Election(name);
        services.AddKeyedSingleton(name, (host, _) => DefaultBackend.Choose(host, Checked(host)));
        services.AddKeyedSingleton(name, (host, _) => CreateCheck(host));
        StartupService.AddTo(services.AddSingleton(host => host.GetRequiredKeyedService<ApplicationCheck>(name)));
    }

    public IServiceCollection Services { get; }

    public string Name { get; }

    public TenureOptions Options { get; } = new();

    public ApplicationDatabase Database { get; set; }

    /// <summary>Null until a module calls <c>UseTenants</c>.</summary>
    public Tenants? Tenants { get; set; }

    /// <summary>False once a module has called <c>WithoutDatabase</c>.</summary>
    public bool HasDatabase { get; set; } = true;

    /// <summary>The registration with the application's name. It owns the steps and the jobs.</summary>
    public LeaderElectionBuilder Own { get; }

    public static HostedApplication In(IServiceCollection services, string name, Func<string, LeaderElectionBuilder> addElection)
    {
        ArgumentNullException.ThrowIfNull(services);
        HostedApplication? found = services.Where(service => service.ServiceType == typeof(HostedApplication))
            .Select(service => (HostedApplication)service.ImplementationInstance!).FirstOrDefault(each => each.Name == name);
        if (found is not null) return found;
        HostedApplication created = new(services, name, addElection);
        services.AddSingleton(created);
        services.TryAddTransient(LeaderElectionBuilderExtensions.ResolveSqlFence);
        services.TryAddTransient(ConnectionFactory(services));
        ContainerConnections.AddTo(services);
        FrameworkServices.AddTo(services);
        DriverCheck.Start();
        return created;
    }

    /// <summary>Begins a sentence about this application.</summary>
    public override string ToString() => $"AddTenure(\"{Name}\")";

    public void Add(JobRegistration job)
    {
        Claim(Name, "the application with its jobs", isShared: true);
        Claim(job.Name, "a job", isShared: false);
        int maxLength = job.Source is null ? JobDefinition.MaxNameLength : MaxTenantJobLength;
        if (job.Name.Length > maxLength || !OptionRules.IsUnicode(job.Name))
            throw new ArgumentException($"Job set '{Name}': the name may have {maxLength} characters of valid Unicode.");
        if (Options.Jobs.Jobs.Count == JobSetOptions.MaxJobs)
            throw new InvalidOperationException($"Job set '{Name}' may have {JobSetOptions.MaxJobs} jobs. Add the others to a second set.");
        if (Services.IsReadOnly)
            throw new InvalidOperationException($"Job set '{Name}': the host has been built. For jobs that come later, use AddTenantJob.");

        if (Options.Jobs.Jobs.Count == 0) AddJobSet(Options.Jobs);
        Options.Jobs.Jobs.Add(job.Name, job);
        if (job.Source is not null) return;
        Services.AddKeyedSingleton(job.Name, (host, _) => host.GetRequiredKeyedService<JobSet>(Name).GetJob(job.Name));
        Services.TryAddSingleton(host => AmbiguousService.Single<ScheduledJob>(host, "jobs", each => each.Name));
    }

    public void Add(StartupStep step)
    {
        if (Services.Any(service => service.ImplementationInstance is StartupStep other && other.Election == step.Election))
            throw new ArgumentException($"The startup step '{step.Name}' was added to '{Name}' before. Give each step its own name.");
        Own.Unbuilt.HasSiblings = true;
        Services.AddSingleton(step);
    }

    /// <summary>Returns the election or the group for a kind of work, and adds it if it is new.</summary>
    public LeaderElectionBuilder Election(string name, string use, bool isShared)
    {
        Claim(name, use, isShared);
        return Election(name);
    }

    /// <summary>Applies to the present elections, and to those that are added later.</summary>
    public void ForEachElection(Action<LeaderElectionBuilder> setup)
    {
        _setups.Add(setup);
        foreach (LeaderElectionBuilder election in _elections.Values) setup(election);
    }

    /// <summary>Keeps the host from starting if the function then returns a problem. A later module may add what is missing.</summary>
    public void Require(Func<string?> problem) => _requirements.Add(problem);

    public string? ProblemOfDatabase(string subject, string alternative) => HasDatabase
        ? null
        : $"{subject} needs a SQL database, which WithoutDatabase excludes: use {alternative}, and make it safe to repeat.";

    public string? ProblemOfFence(string name) => Options.Jobs.Jobs.GetValueOrDefault(name) switch
    {
        { Source: not null } => $"WithFence names '{name}', but each of its tenants has tokens of its own, which one fence cannot keep.",
        _ => _uses.ContainsKey(name) ? null : $"WithFence names '{name}', which is no job or work of this application.",
    };

    IFence? IApplication.CreateFence(IServiceProvider host, string election) =>
        Checked(host).HasDatabase ? Database.CreateFence(host, host.GetRequiredKeyedService<SqlFence>(election), Options.Fence) : null;

    IServiceBinding? IApplication.Extend(IServiceBinding? contexts) => HasDatabase ? new ConnectionBinding(contexts) : contexts;

    /// <summary>
    /// Creates the container's connection, unless the host has registered its own. A driver's module that comes later finds that
    /// taken, and adds only its own class. So this forwards to that class, which may be scoped.
    /// </summary>
    private static Func<IServiceProvider, DbConnection> ConnectionFactory(IServiceCollection services)
    {
        Type? earlier = FindDriver();
        Lazy<Type?> later = new(() => earlier is null ? FindDriver() : null);
        return scope => later.Value is { } driver ? (DbConnection)scope.GetRequiredService(driver) : CreateConnection(scope);

        Type? FindDriver() => services.Any(service => !service.IsKeyedService && service.ServiceType == typeof(DbDataSource))
            ? services.FirstOrDefault(service => service is { IsKeyedService: false, Lifetime: ServiceLifetime.Scoped }
                && service.ServiceType.IsSubclassOf(typeof(DbConnection)))?.ServiceType
            : null;
    }

    private static DbConnection CreateConnection(IServiceProvider scope)
    {
        HostedApplication[] all = [.. scope.GetServices<HostedApplication>()];
        string? election = RunContext.Current?.Services?.Election;
        HostedApplication? application = all is [var only] ? only : all.FirstOrDefault(each => each._elections.ContainsKey(election ?? ""));
        return scope.GetService<DbDataSource>()?.CreateConnection() ?? application?.Database.CreateConnection(scope)
            ?? throw new InvalidOperationException("AddTenure has several names here, so register the DbConnection of requests yourself.");
    }

    private void Claim(string name, string use, bool isShared)
    {
        FencingToken.ThrowIfNotName(name, nameof(name));
        if (_uses.TryAdd(name, use) || (isShared && _uses[name] == use)) return;
        string[] uses = [use, _uses[name]];
        string both = use == uses[1] ? $"{use} twice" : string.Join(" and for ", uses.Order(StringComparer.Ordinal));
        throw new InvalidOperationException($"{this} uses the name '{name}' for {both}: give one of them another name.");
    }

    /// <summary>The application becomes a job set only with its first job, so that it can be a leader instead.</summary>
    private void AddJobSet(JobSetWorkload jobs)
    {
        Own.AddOptions<JobSetOptions>(options => jobs.Configure?.Invoke(options));
        Services.AddKeyedSingleton(Name, (host, _) => new HostedJobSet(HostedElection.Find(host, Name)!, jobs));
        Services.AddKeyedSingleton(Name, (host, _) => new JobSet(host.GetRequiredKeyedService<HostedJobSet>(Name)));
        Services.TryAddSingleton(host => AmbiguousService.Single<JobSet>(host, "job sets", set => set.Name));
        Own.Run(jobs);
    }

    private LeaderElectionBuilder Election(string name)
    {
        if (_elections.TryGetValue(name, out LeaderElectionBuilder? election)) return election;
        _elections[name] = election = _addElection(name);
        election.Registration.Application = this;
        election.UseBuiltInBackend((host, context) => host.GetRequiredKeyedService<BackendFactory>(Name)(context));
        Services.AddKeyedSingleton(name, (host, _) => CreateFence(host, election));
        Services.AddSingleton(host => host.GetRequiredKeyedService<SqlFence>(name).Dumps);
        // The application's filters follow, and may need a context too.
        election.AddRunFilter((run, next) =>
        {
            if (run.Tenant is { } tenant) Tenants?.EnterRun(run.Scope, tenant);
            return next(run);
        });
        foreach (Action<LeaderElectionBuilder> setup in _setups) setup(election);
        return election;
    }

    /// <summary>Only now is it known whether the election is a group.</summary>
    private SqlFence CreateFence(IServiceProvider host, LeaderElectionBuilder election)
    {
        SqlFence fence = election.IsGroup
            ? SqlFence.ForGroup(election.Name, Options.Fence)
            : new(election.Name, Options.Fence) { ServesJobs = election.Registration.Workload is JobSetWorkload };
        // Developers and tests drop a database to get an empty one.
        if (!host.IsDevelopment() && host.GetService<BackendOverride>() is null) fence.Seen = new(waits: true);
        return fence;
    }

    private ApplicationCheck CreateCheck(IServiceProvider host)
    {
        // Otherwise the first of the two would keep the name, whichever of them is then corrected.
        foreach (HostedApplication other in host.GetServices<HostedApplication>().Except([this]))
        {
            if (_uses.Keys.FirstOrDefault(other._uses.ContainsKey) is not { } name) continue;
            string problem = $"{this} and {other} both use the name '{name}': give one of them another name.";
            throw new BrokenOptionsException(Name, typeof(TenureOptions), [problem]);
        }

        IEnumerable<string> formerNames = Options.Jobs.Jobs.Values.Select(job => Options.Jobs.OptionsOf(job).FormerName).OfType<string>();

        // An observer runs nothing under a name, and usually follows another application's work.
        IEnumerable<string> used = _uses.Keys.Where(name => Registration.Find(host, name) is not { ObservesOnly: true });
        HostedElection own = host.GetRequiredKeyedService<HostedElection>(Name);
        string[] applications = [.. Options.FormerApplications.Where(name => FencingToken.IsName(name)).Prepend(Name).Distinct()];
        return new(own, used.Union(formerNames).ToHashSet(), new(own, applications, Options.SharedEnvironments, Options.AllowDevelopment));
    }

    /// <summary>Checks what only all modules together can show. A test host may override an option of the application.</summary>
    /// <exception cref="BrokenOptionsException">The modules disagree, or one lacks what another should have added.</exception>
    private HostedApplication Checked(IServiceProvider host)
    {
        string? problem = _requirements.Select(find => find()).OfType<string>().FirstOrDefault() ?? Tenants?.Problem(host);
        if (Options.IsContradictory && host.GetService<BackendOverride>() is null)
            problem = $"{nameof(Options.CreateTables)} is set to both true and false, so set it in one module only.";
        return problem is null ? this : throw new BrokenOptionsException(Name, typeof(TenureOptions), [$"{this}: {problem}"]);
    }
}
