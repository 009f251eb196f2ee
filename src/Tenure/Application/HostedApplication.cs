using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure.Jobs;

namespace Tenure.Application;

/// <summary>
/// What all calls of <c>AddTenure</c> with one name have declared. It only fills the registrations of <c>AddLeaderElection</c>.
/// Modules call in any order, so the database is looked up when the host starts.
/// </summary>
internal sealed class HostedApplication
{
    private const int DefaultAttempts = 3;

    private readonly OrderedDictionary<string, LeaderElectionBuilder> _elections = [];
    private readonly List<Action<LeaderElectionBuilder>> _setups = [];

    private HostedApplication(IServiceCollection services, string name)
    {
        Services = services;
        Name = name;
        Database = new(name);
        Own = Election(name);
        services.AddKeyedSingleton(name, (host, _) => DefaultBackend.Choose(host, this));
        GuardRefusals.Watch();
    }

    public IServiceCollection Services { get; }

    public string Name { get; }

    public TenureOptions Options { get; } = new();

    public ApplicationDatabase Database { get; set; }

    /// <summary>Null until a module calls <c>UseTenants</c>.</summary>
    public Tenants? Tenants { get; set; }

    /// <summary>The registration with the application's name. It owns the steps and the jobs.</summary>
    public LeaderElectionBuilder Own { get; }

    /// <summary>The same as a job set. It becomes one only with the first job, so that it can be a leader instead.</summary>
    public LeaderElectionBuilder Jobs => Own.Registration.Workload is JobSetWorkload
        ? Own
        : Own.RunJobs(configure: null).ConfigureDefaults(job => job.Attempts = DefaultAttempts);

    public static HostedApplication In(IServiceCollection services, string name)
    {
        ArgumentNullException.ThrowIfNull(services);
        HostedApplication? found = services.Where(service => service.ServiceType == typeof(HostedApplication))
            .Select(service => (HostedApplication)service.ImplementationInstance!).FirstOrDefault(each => each.Name == name);
        if (found is not null) return found;
        HostedApplication created = new(services, name);
        services.AddSingleton(created).AddTenureDiagnostics();
        services.TryAddTransient(
            provider => (provider.GetService<DbDataSource>() ?? created.Database.SourceIn(provider)).CreateConnection());
        return created;
    }

    /// <summary>Returns the election or the group with this name, and adds it if it is new.</summary>
    public LeaderElectionBuilder Election(string name)
    {
        if (_elections.TryGetValue(name, out LeaderElectionBuilder? election)) return election;
        _elections[name] = election = Services.AddLeaderElection(name)
            .UseBuiltInBackend((host, context) => host.GetRequiredKeyedService<BackendFactory>(Name)(context));
        // A later call may make the election a group.
        Services.AddKeyedSingleton(name, (_, _) => election.IsGroup
            ? SqlFence.ForGroup(name, Options.Fence)
            : new(name, Options.Fence) { ServesJobs = election.Registration.Workload is JobSetWorkload });
        Services.AddSingleton(host => host.GetRequiredKeyedService<SqlFence>(name).Dumps);
        election.WithFence(host => Database.CreateFence(host, host.GetRequiredKeyedService<SqlFence>(name), Options.Fence));
        election.ExtendBinding(contexts => new ConnectionBinding(contexts));
        foreach (Action<LeaderElectionBuilder> setup in _setups) setup(election);
        return election;
    }

    /// <summary>Applies to the present elections, and to those that are added later.</summary>
    public void ForEachElection(Action<LeaderElectionBuilder> setup)
    {
        _setups.Add(setup);
        foreach (LeaderElectionBuilder election in _elections.Values) setup(election);
    }
}
