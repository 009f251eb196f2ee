using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Application;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Tenure;

/// <summary>Adds work to the application of <c>AddTenure</c>. Its classes need no type of Tenure, and need not be registered.</summary>
public sealed partial class TenureBuilder
{
    internal TenureBuilder(HostedApplication application) => Application = application;

    internal HostedApplication Application { get; }

    /// <summary>
    /// Runs a step on one replica at a time, before the host starts. It is not fenced, and runs again if its replica dies, so it
    /// must be safe to repeat. Steps run in the order of their registration.
    /// </summary>
    /// <typeparam name="T">The class of the step, which gets a scope of its own.</typeparam>
    /// <param name="name">Identifies the step in all deployments: up to 64 ASCII letters, digits, <c>-</c> and <c>_</c>.</param>
    /// <param name="run">Calls the step.</param>
    /// <param name="configure">Sets a version, with which the step runs only once.</param>
    public TenureBuilder RunAtStartup<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, Func<T, CancellationToken, Task> run, Action<StartupStepOptions>? configure = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(run);
        StartupStepOptions options = new();
        configure?.Invoke(options);
        Application.Add(new UnfencedStep(Application, name, options, RunAsync));
        return this;

        async Task RunAsync(IServiceProvider scope, CancellationToken lost)
        {
            T? registered = scope.GetService<T>();
            T step = registered ?? ActivatorUtilities.CreateInstance<T>(scope);
            await using IAsyncDisposable? asynchronous = registered is null ? step as IAsyncDisposable : null;
            using IDisposable? synchronous = registered is null && asynchronous is null ? step as IDisposable : null;
            await run(step, lost);
        }
    }

    /// <summary>Runs a seed or a backfill like an atomic job, before the host starts. It has one effect for each version.</summary>
    /// <typeparam name="T">The class of the seed, which gets a scope of its own.</typeparam>
    /// <param name="name">Identifies the step in all deployments: up to 64 ASCII letters, digits, <c>-</c> and <c>_</c>.</param>
    /// <param name="version">Change it to run the seed again.</param>
    /// <param name="run">Calls the seed.</param>
    /// <param name="configure">Sets how long this replica waits for its turn.</param>
    public TenureBuilder SeedAtStartup<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string version, Func<T, CancellationToken, Task> run, Action<SeedOptions>? configure = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(run);
        SeedOptions options = new();
        configure?.Invoke(options);
        Application.Require(() => Application.ProblemOfDatabase($"the seed '{name}'", nameof(RunAtStartup)));
        Application.Add(new SeedStep(Application, name, version, options, (scope, lost) => run(WorkActivator.Get<T>(scope), lost)));
        return this;
    }

    /// <summary>Runs a hosted service on one replica at a time, in place of <c>AddHostedService</c>, and fences its writes.</summary>
    /// <typeparam name="T">The hosted service. Each earlier registration of it moves to the leader.</typeparam>
    /// <param name="name">Identifies the election in the database. Works with the same name run on the same replica.</param>
    public TenureBuilder RunWhileLeader<[DynamicallyAccessedMembers(PublicConstructors)] T>(string name)
        where T : class, IHostedService
    {
        LeaderElectionBuilderExtensions.RunWhileLeader<T>(Leader(name));
        return this;
    }

    /// <summary>Runs work on one replica at a time, and fences its writes. Once it has returned, only the next leader runs it.</summary>
    /// <typeparam name="T">The class of the work. Each leadership gets a new object, in its own scope.</typeparam>
    /// <param name="name">Identifies the election in the database. Works with the same name run on the same replica.</param>
    /// <param name="run">Calls the work. Its token is cancelled when the replica no longer leads.</param>
    public TenureBuilder RunWhileLeader<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, Func<T, CancellationToken, Task> run)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(run);
        Leader(name)
            .Add(new LeaderWork((scope, _, lost) => run(WorkActivator.Get<T>(scope), lost), WorkActivator.Check<T>) { IsUserCode = true });
        return this;
    }

    /// <summary>
    /// Adds an election for <see cref="ILeaderStatus"/> or for routing, or configures that of <c>RunWhileLeader</c> with this name. A
    /// replica without work in it leads only until one with work has taken part.
    /// </summary>
    /// <param name="name">Identifies the election in the database.</param>
    /// <param name="configure">Gets the election's builder, for example to call <c>ServeLeaderEndpoints</c> or <c>ObserveOnly</c>.</param>
    public TenureBuilder AddLeaderElection(string name, Action<LeaderElectionBuilder>? configure = null)
    {
        LeaderElectionBuilder election = Leader(name);
        if (election.Registration.Workload is null) election.Run(new LeaderWorkload([]));
        configure?.Invoke(election);
        return this;
    }

    /// <summary>Wraps each run of the application's jobs and works. The first filter is the outermost.</summary>
    /// <typeparam name="TFilter">The filter, which is created in the scope of the run.</typeparam>
    public TenureBuilder AddFilter<[DynamicallyAccessedMembers(PublicConstructors)] TFilter>()
        where TFilter : class, IRunFilter => ConfigureElections(election => election.AddRunFilter<TFilter>());

    /// <inheritdoc cref="AddFilter{TFilter}" path="/summary"/>
    /// <param name="filter">Gets the run, and a function that continues it.</param>
    public TenureBuilder AddFilter(Func<RunFilterContext, RunFilterDelegate, Task> filter) =>
        ConfigureElections(election => election.AddRunFilter(filter));

    /// <summary>
    /// Fences a resource outside SQL for one job or work. The host checks the fence at its start, and raises it before each run. Pass
    /// <c>Leadership.Current.Token</c> with each write.
    /// </summary>
    /// <param name="name">The name of the job or the work, which is also the fence's scope. A job with tenants can have none.</param>
    /// <param name="fence">Gets the host's services and returns the fence. It is called once.</param>
    public TenureBuilder WithFence(string name, Func<IServiceProvider, IFence> fence)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(fence);
        Application.Services.AddSingleton(host => new HostFence(HostFence.Create(fence, host, name), () => name));
        Application.Require(() => Application.ProblemOfFence(name));
        return this;
    }

    /// <inheritdoc cref="WithFence(string, Func{IServiceProvider, IFence})" path="/*[not(self::param[@name='fence'])]"/>
    /// <typeparam name="TFence">The type under which the container has the fence, as a singleton.</typeparam>
    public TenureBuilder WithFence<TFence>(string name)
        where TFence : class, IFence => WithFence(name, host => HostFence.Resolve<TFence>(host, name));

    /// <summary>
    /// Runs the application without a SQL database. No context or connection is fenced then, and the host does not start with an atomic
    /// job or a seed.
    /// </summary>
    /// <param name="useBackend">Chooses where the elections and the jobs' records are, for example with <c>UseRedis</c>.</param>
    public TenureBuilder WithoutDatabase(Action<LeaderElectionBuilder> useBackend)
    {
        ArgumentNullException.ThrowIfNull(useBackend);
        Application.HasDatabase = false;
        return ConfigureElections(useBackend);
    }

    /// <summary>Changes the application's options.</summary>
    public TenureBuilder Configure(Action<TenureOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        configure(Application.Options);
        return this;
    }

    /// <summary>Changes each present and later election of the application, for example to choose another backend or lease.</summary>
    /// <param name="configure">Gets the builder of <c>AddLeaderElection</c>, once for each name.</param>
    public TenureBuilder ConfigureElections(Action<LeaderElectionBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        Application.ForEachElection(configure);
        return this;
    }

    private LeaderElectionBuilder Leader(string name) => Application.Election(name, "leader work", isShared: true);
}
