using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure;
using Tenure.Groups;
using Tenure.InMemory;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds leader elections and fences to a host.</summary>
public static class LeaderElectionServiceCollectionExtensions
{
    /// <summary>
    /// The elections without a configured service. The process logs each of them once, even if it has several hosts.
    /// </summary>
    private static readonly ConcurrentDictionary<string, bool> HeldAlone = [];

    /// <summary>
    /// Adds this process as a candidate of an election. Choose the coordination service on the builder, for example
    /// with <c>UseEtcd</c>. Without a choice, the election works among the processes of this machine, in the user's own
    /// directory (<c>UseLocal</c>). The container offers the election as an <see cref="ILeaderElection"/> and an
    /// <see cref="ILeaderStatus"/>, with the election's name as their key, and also without a key if there is only one election.
    /// </summary>
    /// <exception cref="ArgumentException">The name is not valid, or was added before.</exception>
    public static LeaderElectionBuilder AddLeaderElection(
        this IServiceCollection services, string name, Action<LeaderElectionOptions>? configure = null)
    {
        FencingToken.ThrowIfNotName(name, nameof(name));
        if (!ElectionNames.TryAdd(services, name)) throw new ArgumentException($"The election '{name}' was added before.", nameof(name));

        LeaderElectionBuilder builder = new(services, name);
        services.AddLogging();
        // A real service measures leases by a real clock, so the container's clock, which may be a fake, must not.
        services.TryAddSingleton(_ => ElectionRuntime.Of(time: null));
        builder.AddOptions(configure);
        services.AddKeyedSingleton(name, (provider, _) =>
        {
            LeaderElection election = Create(provider, name).JoinHost();
            election.Health.SetMonitor(new OtherKindMonitor(election.Health));
            return new HostedElection(election);
        });
        services.AddKeyedSingleton<ILeaderElection>(name, (provider, _) =>
        {
            LeaderElection election = provider.GetRequiredKeyedService<HostedElection>(name).Election;
            return builder.HasFence ? new FencedElection(election, provider) : election;
        });
        services.AddKeyedSingleton<ILeaderStatus>(name, (provider, _) => provider.Election(name).Monitor.StartObserving());
        services.TryAddSingleton(provider => new ServiceGraph(services, provider.GetService<IServiceProviderIsKeyedService>()));
        services.AddKeyedSingleton(name, (provider, _) => new WorkServices(builder, provider));
        services.TryAddSingleton(provider => Single<ILeaderElection>(provider, services));
        services.TryAddSingleton(provider => Single<ILeaderStatus>(provider, services));
        return builder;
    }

    /// <summary>
    /// Adds a provisioned directory as a <see cref="FencedDirectory"/> and an <see cref="IFence"/>. The host does not
    /// start if the directory has no fence, or if the host has elections and the fence is for none of them. The host raises
    /// the fence before the works of its election start. For several directories, use <see cref="AddKeyedFencedDirectory"/>.
    /// </summary>
    public static IServiceCollection AddFencedDirectory(
        this IServiceCollection services, string path, FencedDirectoryOptions? options = null)
    {
        services.TryAddSingleton<IFence>(provider => provider.GetRequiredService<FencedDirectory>());
        return services
            .AddSingleton(_ => Open(path, options, services))
            .AddSingleton(provider => new HostedDirectory(provider.GetRequiredService<FencedDirectory>()))
            .AddSingleton<IHostedService>(
                provider => new FencedDirectoryCheck(provider.GetRequiredService<FencedDirectory>(), ElectionsOf(services)));
    }

    /// <summary>
    /// Adds a provisioned directory as a <see cref="FencedDirectory"/> with a key, for a host that writes to several
    /// directories. Get it with <c>[FromKeyedServices(KEY)] FencedDirectory directory</c>. The host does not start if
    /// the directory has no fence, or if the host has elections and the fence is for none of them.
    /// </summary>
    /// <exception cref="ArgumentException">A directory with this key was added before.</exception>
    public static IServiceCollection AddKeyedFencedDirectory(
        this IServiceCollection services, object serviceKey, string path, FencedDirectoryOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(serviceKey);
        if (services.Any(service => service.ServiceType == typeof(FencedDirectory) && Equals(service.ServiceKey, serviceKey)))
            throw new ArgumentException($"The fenced directory '{serviceKey}' was added before.", nameof(serviceKey));
        services.TryAddKeyedSingleton<IFence>(serviceKey, (provider, key) => provider.GetRequiredKeyedService<FencedDirectory>(key));
        return services
            .AddKeyedSingleton(serviceKey, (_, _) => Open(path, options, services))
            .AddSingleton(provider => new HostedDirectory(provider.GetRequiredKeyedService<FencedDirectory>(serviceKey)))
            .AddSingleton<IHostedService>(
                provider => new FencedDirectoryCheck(provider.GetRequiredKeyedService<FencedDirectory>(serviceKey), ElectionsOf(services)));
    }

    /// <summary>The candidate that <see cref="AddLeaderElection"/> has added under this name.</summary>
    internal static LeaderElection Election(this IServiceProvider provider, string name) =>
        provider.GetKeyedService<ILeaderElection>(name) as LeaderElection
        ?? provider.GetKeyedService<HostedElection>(name)?.Election
        ?? throw new InvalidOperationException(
            $"This host has no election '{name}'. Add it with {nameof(AddLeaderElection)}, or correct the name.");

    /// <summary>The fences of <c>WithFence</c>. To resolve a list with an unknown key, the container searches all services.</summary>
    internal static IEnumerable<ElectionFence> FencesOf(this IServiceProvider provider, string election) =>
        provider.GetKeyedService<ElectionFence>(election) is null ? [] : provider.GetKeyedServices<ElectionFence>(election);

    /// <summary>The fences that a host raises for an election: those of <c>WithFence</c>, and its fenced directories.</summary>
    internal static IEnumerable<IFence> AllFencesOf(this IServiceProvider provider, string election) =>
        provider.FencesOf(election).Select(registered => registered.Fence).Union(
            provider.GetServices<HostedDirectory>().Select(hosted => hosted.Directory)
                .Where(directory => directory.Peek().Scope == election));

    private static FencedDirectory Open(string path, FencedDirectoryOptions? options, IServiceCollection services)
    {
        FencedDirectory directory = FencedDirectory.Create(path, options);
        if (directory.IsProvisioned) return directory;
        FenceException missing = FenceStorage.NotProvisioned(directory.Path, ElectionsOf(services) is [var only] ? only : null);
        throw new UnfitFenceException(missing.Problem, missing.Message);
    }

    private static LeaderElection Create(IServiceProvider provider, string name)
    {
        LeaderElectionOptions options = provider.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get(name);
        if (provider.GetService<InMemoryOverride>() is { Elections: var memory })
            return LeaderElection.CreateInMemory(name, memory, options, memory.Time, provider.GetRequiredService<ILoggerFactory>());

        ElectionRuntime runtime = provider.GetRequiredService<ElectionRuntime>();
        if (provider.GetKeyedService<IElectionBackend>(name) is not { } backend)
        {
            if (HeldAlone.TryAdd(name, true)) provider.GetRequiredService<ILogger<LeaderElection>>().HeldAlone(name, OwnMachine.Reach);
            return LeaderElection.CreateLocal(
                name,
                options: options,
                timeProvider: runtime.Time,
                loggerFactory: provider.GetRequiredService<ILoggerFactory>());
        }

        if (backend is InMemoryElectionBackend) runtime = ElectionRuntime.Of(provider.GetService<TimeProvider>());
        return LeaderElection.Connect(
            new(name, options, runtime, provider.GetRequiredService<ILogger<LeaderElection>>()),
            context => provider.GetRequiredKeyedService<BackendFactory>(name)(context),
            backend);
    }

    internal static ElectionContext ContextOf(this IServiceProvider provider, string name) => new(
        name,
        provider.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get(name),
        provider.GetRequiredService<ElectionRuntime>(),
        provider.GetRequiredService<ILogger<LeaderElection>>());

    private static TService Single<TService>(IServiceProvider provider, IServiceCollection services)
        where TService : class
    {
        string[] names = ElectionsOf(services);
        return names is [var name]
            ? provider.GetRequiredKeyedService<TService>(name)
            : throw AmbiguousService.Of<TService>(names.Length, "elections", names[0]);
    }

    private static string[] ElectionsOf(IServiceCollection services) =>
        [.. services.Where(service => service.ServiceType == typeof(ILeaderElection)).Select(service => service.ServiceKey)
            .OfType<string>()];
}
