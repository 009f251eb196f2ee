using System.ComponentModel;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Http;
using Microsoft.Extensions.Options;
using Tenure.Application;

namespace Tenure;

/// <summary>
/// Configures an election of this host: the backend that holds it, and the work of its leader.
/// </summary>
public sealed partial class LeaderElectionBuilder
{
    private static readonly TimeSpan DefaultShutdownTimeout = new HostOptions().ShutdownTimeout;

    private static readonly TimeSpan ReleaseTakes = TimeSpan.FromSeconds(5);

    private bool _hasWorkload;

    internal LeaderElectionBuilder(IServiceCollection services, Registration registration)
    {
        Services = services;
        Registration = registration;
    }

    /// <summary>The services that the election is added to.</summary>
    public IServiceCollection Services { get; }

    /// <summary>The election's name.</summary>
    public string Name => Registration.Name;

    internal Registration Registration { get; }

    /// <summary>The <see cref="Registration"/>, for a change that a running host would miss.</summary>
    internal Registration Unbuilt => Services.IsReadOnly
        ? throw new InvalidOperationException($"Election '{Name}' cannot be changed, because its host has been built.")
        : Registration;

    /// <summary>The default of a SQL backend's <c>CreateTable</c>. Modules call in any order, so ask only in a built container.</summary>
    internal bool CreatesTables => Registration.Application is not HostedApplication { Options.CreateTables: false };

    /// <summary>Whether the host is a member of a group of this name. It is final only when the container has been built.</summary>
    public bool IsGroup => Registration.HasPartitions;

    /// <summary>Changes this candidate's options.</summary>
    public LeaderElectionBuilder Configure(Action<LeaderElectionOptions> configure)
    {
        Services.Configure(Name, configure);
        return this;
    }

    /// <summary>
    /// Reads from a configuration how this process takes part: the keys are those of
    /// <see cref="LeaderElectionOptions"/>. Write durations as 30s or 5m. The host does not start if the section does
    /// not exist, a key is unknown or a value cannot be read.
    /// </summary>
    /// <param name="configuration">The election's own section.</param>
    public LeaderElectionBuilder Configure(IConfiguration configuration) =>
        Configure(this.Read<LeaderElectionOptions>(configuration));

    /// <summary>
    /// Uses a backend of your own for the election. You need this only if you implement <see cref="IElectionBackend"/> for a
    /// service that Tenure does not support. Everything else works as with the built-in backends:
    /// <see cref="RunWhileLeader{TWork}"/>, preferences, health checks and metrics.
    /// </summary>
    /// <param name="connect">Connects this candidate to the service. The function gets the host's services, the
    /// election's name and the candidate's options, which are valid. The host calls it once for the election, and
    /// disposes of the result. A candidate with a <see cref="LeaderElectionOptions.Preference"/> also takes part in a
    /// second election, so the host calls the function again with the name of that election. A member of a group
    /// calls it for each seat, and once more with the group's name and another <c>CandidateId</c>. A job set calls it
    /// for each read of a job and each tick, so take the client from the services.</param>
    /// <example>
    /// <code>
    /// services.AddLeaderElection("nightly-report")
    ///     .UseBackend((services, election, options) =>
    ///         new MyBackend(services.GetRequiredService&lt;MyClient&gt;(), election, options))
    ///     .RunWhileLeader&lt;NightlyReport&gt;();
    /// </code>
    /// </example>
    [EditorBrowsable(EditorBrowsableState.Advanced)]
    public LeaderElectionBuilder UseBackend(Func<IServiceProvider, string, LeaderElectionOptions, IElectionBackend> connect)
    {
        ArgumentNullException.ThrowIfNull(connect);
        return UseBuiltInBackend((provider, context) => new CustomBackend(
            connect(provider, context.Name, context.Options)
                ?? throw new InvalidOperationException($"Election '{Name}': the function given to {nameof(UseBackend)} returned null."),
            context.Runtime));
    }

    /// <summary>Uses a backend of the library, which runs on the library's own threads.</summary>
    internal LeaderElectionBuilder UseBuiltInBackend(
        Func<IServiceProvider, ElectionContext, IElectionBackend> connect, Func<IServiceProvider, TimeSpan?>? findDefaultLease = null)
    {
        Unbuilt.Connect = connect;
        Unbuilt.FindDefaultLease = findDefaultLease;
        Services.AddKeyedSingleton(Name, (provider, _) => connect(provider, provider.ContextOf(Name)));
        return this;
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
        Unbuilt.Fences = [.. Registration.Fences, provider => HostFence.Create(fence, provider, Name)];
        return this;
    }

    /// <inheritdoc cref="WithFence(Func{IServiceProvider, IFence})" path="/summary"/>
    /// <typeparam name="TFence">The type under which the container has the fence, as a singleton.</typeparam>
    public LeaderElectionBuilder WithFence<TFence>()
        where TFence : class, IFence => WithFence(provider => HostFence.Resolve<TFence>(provider, Name));

    /// <summary>
    /// Gives the works their own instance of a singleton for each leadership. That instance carries the leadership, so its loops
    /// and callbacks are fenced, and it is disposed when the works have ended. Requests keep using the singleton.
    /// </summary>
    /// <typeparam name="TService">The type under which the singleton is registered, by its class or with a factory.</typeparam>
    public LeaderElectionBuilder CreatePerLeadership<TService>()
        where TService : class
    {
        Registration.PerLeadership.Add(typeof(TService));
        return this;
    }

    /// <summary>Makes the host run the workload under this name.</summary>
    /// <exception cref="InvalidOperationException">The name has another workload.</exception>
    internal LeaderElectionBuilder Run(IWorkload workload)
    {
        // A test may have removed the election, to add it again with other work for its partitions.
        bool replacesRemoved = !_hasWorkload && Registration.HasPartitions && workload.HasPartitions;
        if (Registration.Workload is IWorkload earlier && !replacesRemoved)
        {
            string kind = (workload.HasPartitions ? workload : earlier).Description;
            throw new InvalidOperationException(
                $"Election '{Name}' cannot be {kind} and have other work. Give each an election of its own.");
        }

        return SetWorkload(workload);
    }

    private LeaderElectionBuilder SetWorkload(IWorkload workload)
    {
        Unbuilt.Workload = workload;
        if (_hasWorkload) return this;
        _hasWorkload = true;
        EarlyChecks.AddTo(Services, GiveTimeToDrain);
        return this;
    }

    /// <summary>Adds the hosted service, which checks the fences and runs the workload.</summary>
    internal LeaderElectionBuilder AddService()
    {
        if (Registration.Service is { } added && Services.Contains(added)) return this;
        if (!Services.Any(service => service.ServiceType == typeof(DecoratorCheck)))
        {
            DecoratorCheck.AddTo(Services.AddSingleton<StartupGate>());
            // The first filter is the outermost.
            Services.Insert(0, ServiceDescriptor.Singleton<IHttpMessageHandlerBuilderFilter, SharedHandlerFilter>());
        }

        Services.Add(Registration.Service = ServiceDescriptor.Singleton<IHostedService>(provider =>
        {
            provider.GetRequiredService<EarlyChecks>().ThrowIfApplicationRefusesOptions();
            return provider.GetRequiredService<DecoratorCheck>().Watch(new(provider.GetRequiredKeyedService<HostedElection>(Name)));
        }));
        return this;
    }

    /// <summary>
    /// Extends the host's default shutdown timeout. The host then waits as long as the work may take to end, and for
    /// the release of the lease. One such time is enough, because all elections end at the same time.
    /// The host reads its options when it is built, which is too early to read the election's.
    /// </summary>
    private void GiveTimeToDrain(IServiceProvider provider)
    {
        HostOptions host = provider.GetRequiredService<IOptions<HostOptions>>().Value;
        TimeSpan needed = provider.OptionsOf<LeaderElectionOptions>(Name).DrainTimeout + ReleaseTakes;
        if (host.ShutdownTimeout >= DefaultShutdownTimeout && host.ShutdownTimeout < needed) host.ShutdownTimeout = needed;
    }
}
