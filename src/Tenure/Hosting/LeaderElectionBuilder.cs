using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Tenure.Groups;

namespace Tenure;

/// <summary>
/// Configures an election of this host: the coordination service that holds it, and the work of its leader.
/// </summary>
public sealed class LeaderElectionBuilder
{
    private static readonly TimeSpan DefaultShutdownTimeout = new HostOptions().ShutdownTimeout;

    private static readonly TimeSpan ReleaseTakes = TimeSpan.FromSeconds(5);

    private bool _hasService;
    private bool _hasWork;

    internal LeaderElectionBuilder(IServiceCollection services, string name)
    {
        Services = services;
        Name = name;
    }

    /// <summary>The services that the election is added to.</summary>
    public IServiceCollection Services { get; }

    /// <summary>The election's name.</summary>
    public string Name { get; }

    internal bool HasFence { get; private set; }

    internal List<IServiceBinding> Bindings { get; } = [];

    internal HashSet<Type> PerLeadership { get; } = [];

    internal bool HasJob { get; set; }

    /// <summary>Whether the host is a member of a group of this name. It is final only when the container has been built.</summary>
    public bool IsGroup { get; private set; }

    /// <summary>Changes this candidate's options.</summary>
    public LeaderElectionBuilder Configure(Action<LeaderElectionOptions> configure)
    {
        Services.Configure(Name, configure);
        return this;
    }

    /// <summary>
    /// Reads from a configuration how this process takes part: the keys are those of
    /// <see cref="LeaderElectionOptions"/>. Write durations as 00:00:30. The host does not start if the section does
    /// not exist, a key is unknown or a value cannot be read.
    /// </summary>
    /// <param name="configuration">The election's own section.</param>
    public LeaderElectionBuilder Configure(IConfiguration configuration) =>
        Configure(this.Read<LeaderElectionOptions>(configuration));

    /// <summary>
    /// Uses a coordination service of your own for the election. Everything else works as with the services that this
    /// library knows: <see cref="RunWhileLeader{TWork}"/>, preferences, health checks and metrics.
    /// </summary>
    /// <param name="connect">Connects this candidate to the service. The function gets the host's services, the
    /// election's name and the candidate's options, which are valid. The host calls it once for the election, and
    /// disposes of the result. A candidate with a <see cref="LeaderElectionOptions.Preference"/> also takes part in a
    /// second election, so the host calls the function again with the name of that election. A member of a group
    /// calls it for each seat, and once more with the group's name and another <c>CandidateId</c>.</param>
    /// <example>
    /// <code>
    /// services.AddLeaderElection("nightly-report")
    ///     .UseBackend((services, election, options) =>
    ///         new MyBackend(services.GetRequiredService&lt;MyClient&gt;(), election, options))
    ///     .RunWhileLeader&lt;NightlyReport&gt;();
    /// </code>
    /// </example>
    public LeaderElectionBuilder UseBackend(Func<IServiceProvider, string, LeaderElectionOptions, IElectionBackend> connect)
    {
        ArgumentNullException.ThrowIfNull(connect);
        // Without a backend, the election would work on this machine alone, so null must be an error.
        return UseBuiltInBackend((provider, context) => new CustomBackend(
            connect(provider, context.Name, context.Options)
                ?? throw new InvalidOperationException($"Election '{Name}': the function given to {nameof(UseBackend)} returned null."),
            context.Runtime));
    }

    /// <summary>Uses a backend of the library, which runs on the library's own threads.</summary>
    internal LeaderElectionBuilder UseBuiltInBackend(Func<IServiceProvider, ElectionContext, IElectionBackend> connect)
    {
        string name = Name;
        Services.AddKeyedSingleton<BackendFactory>(name, (provider, _) => context => connect(provider, context));
        Services.AddKeyedSingleton(name, (provider, _) => connect(provider, provider.ContextOf(name)));
        return this;
    }

    /// <summary>
    /// Runs the work whenever this host leads. The host campaigns, and runs the work when it wins. When the
    /// leadership is lost, it cancels the work, waits for its end, and campaigns again. When the host stops,
    /// the work ends before another candidate can lead.
    /// </summary>
    /// <remarks>
    /// All works of an election run together, under one leadership. If one throws, the others are cancelled and the host
    /// resigns. It also resigns when all have returned.
    /// </remarks>
    /// <typeparam name="TWork">The type of the work. Each leadership gets a new object, in its own scope.</typeparam>
    public LeaderElectionBuilder RunWhileLeader<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>()
        where TWork : class, ILeaderWork =>
        Add(new LeaderWork(
            (services, leadership, lost) => LeaderWork.UseAsync<TWork>(services, work => work.RunAsync(leadership, lost)),
            CheckWork<TWork>));

    /// <inheritdoc cref="RunWhileLeader{TWork}" path="/*[not(self::typeparam)]"/>
    /// <param name="work">Gets the leadership, and a token that is cancelled when the work has to end.</param>
    public LeaderElectionBuilder RunWhileLeader(Func<Leadership, CancellationToken, Task> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        return RunWhileLeader((_, leadership, lost) => work(leadership, lost));
    }

    /// <inheritdoc cref="RunWhileLeader{TWork}" path="/*[not(self::typeparam)]"/>
    /// <param name="work">Gets the services of its own scope, the leadership, and a token that is cancelled when the work
    /// has to end.</param>
    public LeaderElectionBuilder RunWhileLeader(Func<IServiceProvider, Leadership, CancellationToken, Task> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        return Add(new LeaderWork(work));
    }

    /// <summary>
    /// Names a fence of a resource that the works write to. The host raises it in each leadership before the works start,
    /// so their first read sees all writes of former leaders. The host does not start if the fence does not exist, is
    /// damaged or belongs to another election. It does start if the resource cannot be reached.
    /// </summary>
    /// <param name="fence">Gets the host's services and returns the fence. It is called once.</param>
    public LeaderElectionBuilder WithFence(Func<IServiceProvider, IFence> fence)
    {
        ArgumentNullException.ThrowIfNull(fence);
        string name = Name;
        HasFence = true;
        Services.AddKeyedSingleton(name, (provider, _) => new ElectionFence(
            fence(provider)
                ?? throw new InvalidOperationException($"Election '{name}': the function given to {nameof(WithFence)} returned null.")));
        return AddService();
    }

    /// <inheritdoc cref="WithFence(Func{IServiceProvider, IFence})" path="/summary"/>
    /// <typeparam name="TFence">The type under which the container has the fence, as a singleton.</typeparam>
    public LeaderElectionBuilder WithFence<TFence>()
        where TFence : class, IFence =>
        WithFence(provider => provider.GetService<TFence>() ?? throw new InvalidOperationException(
            $"Election '{Name}': {nameof(WithFence)} found no {typeof(TFence).Name} in the container. "
            + "Register the fence with AddSingleton, or pass a function that returns it."));

    /// <summary>
    /// Gives the works their own instance of a singleton for each leadership. That instance carries the leadership, so its loops
    /// and callbacks are fenced, and it is disposed when the works have ended. Requests keep using the singleton.
    /// </summary>
    /// <typeparam name="TService">The type under which the singleton is registered, by its class or with a factory.</typeparam>
    public LeaderElectionBuilder CreatePerLeadership<TService>()
        where TService : class
    {
        PerLeadership.Add(typeof(TService));
        return this;
    }

    /// <summary>Logs what is not fenced about a work. Returns why it could never run, or null.</summary>
    internal string? CheckWork<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>(
        IServiceProvider services)
    {
        WorkServices.Of(services, Name).CheckWork(typeof(TWork));
        return LeaderWork.MissingService<TWork>(services);
    }

    internal LeaderElectionBuilder Add(LeaderWork work) => AddWork(work, isGroup: false);

    internal LeaderElectionBuilder Add(HostedGroup group) => AddWork(group, isGroup: true);

    private LeaderElectionBuilder AddWork<TWork>(TWork work, bool isGroup)
        where TWork : class
    {
        string name = Name;
        if (IsGroup || (isGroup && _hasWork))
            throw new InvalidOperationException(
                $"Election '{name}' cannot be a group and have other work. Give each an election of its own.");
        (IsGroup, _hasWork) = (isGroup, true);
        Services.AddKeyedSingleton(name, work);
        Services.AddOptions<HostOptions>().PostConfigure<IOptionsMonitor<LeaderElectionOptions>>(
            (host, elections) => GiveTimeToDrain(host, elections, name));
        return AddService();
    }

    private LeaderElectionBuilder AddService()
    {
        string name = Name;
        if (!_hasService) Services.AddSingleton<IHostedService>(provider => new LeaderService(name, provider));
        _hasService = true;
        return this;
    }

    /// <summary>
    /// Extends the host's default shutdown timeout. The host then waits as long as the work may take to end, and for
    /// the release of the lease. One such time is enough, because all elections end at the same time.
    /// </summary>
    private static void GiveTimeToDrain(HostOptions host, IOptionsMonitor<LeaderElectionOptions> elections, string name)
    {
        if (host.ShutdownTimeout < DefaultShutdownTimeout) return;
        try
        {
            TimeSpan needed = elections.Get(name).DrainTimeout + ReleaseTakes;
            if (host.ShutdownTimeout < needed) host.ShutdownTimeout = needed;
        }
        catch (OptionsValidationException)
        {
            // The host reports this error when it starts.
        }
    }

    /// <summary>Options without values. The host creates them at its startup, which runs the checks that configure them.</summary>
    internal sealed class StartupCheck;
}
