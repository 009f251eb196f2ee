using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure;
using Tenure.Jobs;
using Tenure.Groups;
using Tenure.InMemory;
using Tenure.Replicas;

namespace Microsoft.Extensions.DependencyInjection;

// Adds leader elections and fences to a host.
public static partial class TenureServiceCollectionExtensions
{
    /// <summary>
    /// The elections without a configured service. The process logs each of them once, even if it has several hosts.
    /// </summary>
    private static readonly ConcurrentDictionary<string, bool> HeldAlone = [];

    /// <summary>
    /// Adds this process as a candidate of an election, with its health check and telemetry. Choose the backend on the builder, for example
    /// with <c>UseEtcd</c>. Without a choice, the host starts only in the environment Development, where it behaves as with
    /// <c>UseLocal</c>. The container offers the election as an <see cref="ILeaderElection"/> and an
    /// <see cref="ILeaderStatus"/>, with the election's name as their key, and also without a key if there is only one election.
    /// A host that adds no work leads only while no other kind of candidate takes part.
    /// </summary>
    /// <exception cref="ArgumentException">The name is not valid, or was added before.</exception>
    public static LeaderElectionBuilder AddLeaderElection(
        this IServiceCollection services, string name, Action<LeaderElectionOptions>? configure = null)
    {
        FencingToken.ThrowIfNotName(name, nameof(name));
        LeaderElectionBuilder builder = new(services, Registration.AddTo(services, name));
        services.AddLogging().AddTenureDiagnostics();
        ApplicationClients.AddTo(services);
        EarlyChecks.AddTo(services, provider =>
        {
            // The creation of a candidate refuses a missing backend. Without work, that would first happen in a request.
            if (RegistrationIn(provider).Connect is null && !DocumentTool.IsRunning) provider.GetKeyedService<ILeaderElection>(name);
        });
        // A real service measures leases by a real clock, so the container's clock, which may be a fake, must not.
        services.TryAddSingleton(_ => ElectionRuntime.Of(time: null));
        builder.AddOptions(configure);
        services.AddKeyedSingleton(name, (provider, _) => new HostedElection(RegistrationIn(provider), provider));
        services.AddKeyedSingleton(name, (provider, _) =>
        {
            LeaderElection election = CreateCandidate(provider, RegistrationIn(provider)).JoinHost();
            election.Health.SetMonitor(new OtherKindMonitor(election.Health));
            return new OwnedCandidate(election);
        });
        services.AddKeyedSingleton<ILeaderElection>(name, (provider, _) =>
        {
            LeaderElection election = provider.GetRequiredKeyedService<OwnedCandidate>(name).Election;
            return RegistrationIn(provider).HasFence ? new FencedElection(election, provider) : election;
        });
        services.AddKeyedSingleton<ILeaderStatus>(name, (provider, _) =>
        {
            LeaderMonitor monitor = provider.Election(name).Monitor;
            monitor.ListCandidates = token => ReplicaQuery.GetCandidatesAsync(HostedElection.Find(provider, name)!, token);
            return monitor.StartObserving();
        });
        services.TryAddSingleton(provider => new ServiceGraph(services, provider.GetService<IServiceProviderIsKeyedService>()));
        services.TryAddTransient<DisposalSlot>();
        services.TryAddSingleton(provider => Single<ILeaderElection>(provider, services));
        services.TryAddSingleton(provider => Single<ILeaderStatus>(provider, services));
        services.TryAddSingleton(provider => new TenureRepair(provider));
        services.TryAddSingleton(provider => new TenureReplica(provider));
        services.TryAddSingleton(provider => new ReplicaReporter(provider));
        return builder.AddService();

        Registration RegistrationIn(IServiceProvider provider) => provider.GetRequiredKeyedService<Registration>(name);
    }

    /// <summary>
    /// Adds a provisioned directory as a <see cref="FencedDirectory"/> and an <see cref="IFence"/>. The host does not
    /// start if the directory has no fence, or if the host has elections and the fence is for none of them. The host raises
    /// the fence before the works of its election start.
    /// </summary>
    public static IServiceCollection AddFencedDirectory(
        this IServiceCollection services, string path, FencedDirectoryOptions? options = null)
    {
        services.TryAddSingleton<IFence>(provider => provider.GetRequiredService<FencedDirectory>());
        return services
            .AddSingleton(provider => Open(path, options, ScopesIn(provider, services)))
            .AddSingleton(provider => AsHostFence(provider.GetRequiredService<FencedDirectory>()))
            .AddSingleton<IHostedService>(
                provider => new FencedDirectoryCheck(provider.GetRequiredService<FencedDirectory>(), ScopesIn(provider, services)));
    }

    private static HostFence AsHostFence(FencedDirectory directory) => new(directory, () => directory.Peek().Scope);

    /// <summary>Returns the names that a fence can have. An application's jobs stand for it.</summary>
    private static string[] ScopesIn(IServiceProvider provider, IServiceCollection services) =>
    [
        .. services.ElectionNames().SelectMany(name => Registration.Find(provider, name) switch
        {
            { Workload: JobSetWorkload set } when set.NamedElections.Any() => set.NamedElections,
            _ => [name],
        }),
    ];

    private static FencedDirectory Open(string path, FencedDirectoryOptions? options, string[] scopes)
    {
        FencedDirectory directory = FencedDirectory.Create(path, options);
        if (directory.IsProvisioned) return directory;
        FenceException missing = FenceStorage.NotProvisioned(directory.Path, scopes is [var only] ? only : null);
        throw new UnfitFenceException(missing.Problem, missing.Message);
    }

    private static LeaderElection CreateCandidate(IServiceProvider provider, Registration registration)
    {
        string name = registration.Name;
        BackendOverride? replacement = provider.GetService<BackendOverride>();
        if (replacement is not null)
            return LeaderElection.Connect(provider.ContextOf(name, ElectionRuntime.Of(replacement.Time)), replacement.Connect);

        ElectionContext context = provider.ContextOf(name);
        IElectionBackend? backend = provider.GetKeyedService<IElectionBackend>(name);
        if (backend is null)
        {
            if (!provider.IsDevelopment() && !DocumentTool.IsRunning) throw StartupChecks.NoBackend(name);
            if (HeldAlone.TryAdd(name, true)) context.Logger.HeldAlone(name, OwnMachine.Reach);
            ILoggerFactory loggers = provider.GetRequiredService<ILoggerFactory>();
            return LeaderElection.CreateLocal(name, local: null, context.Options, context.Runtime.Time, loggers);
        }

        if (backend is InMemoryElectionBackend) context = provider.ContextOf(name, ElectionRuntime.Of(provider.GetService<TimeProvider>()));
        return LeaderElection.Connect(context, ConnectSibling, backend);

        IElectionBackend ConnectSibling(ElectionContext sibling) => registration.Connect?.Invoke(provider, sibling)
            ?? throw new InvalidOperationException($"Election '{name}' also needs a backend for '{sibling.Name}'. Call UseBackend.");
    }

    private static TService Single<TService>(IServiceProvider provider, IServiceCollection services)
        where TService : class
    {
        // A job set or an application has no leader of its own, so it does not make an election ambiguous.
        string[] all = services.ElectionNames();
        string[] names =
            [.. all.Where(each => Registration.Find(provider, each) is not ({ Workload: JobSetWorkload } or { IsIdle: true }))];
        if (names is []) names = all;
        return names is [var name]
            ? provider.GetRequiredKeyedService<TService>(name)
            : throw AmbiguousService.Of<TService>(names.Length, "elections", names[0]);
    }
}
