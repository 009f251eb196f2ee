using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>What a host does for a group instead of campaigning. The container has it under the name of its election.</summary>
/// <param name="RunAsync">Gets the host's services and the election's fences, and returns when the host has left the group.</param>
/// <param name="Problem">Returns why the group could never run in a host with these services, or null.</param>
internal sealed record HostedGroup(
    Func<IServiceProvider, IReadOnlyList<IFence>, CancellationToken, Task> RunAsync, Func<IServiceProvider, string?> Problem)
{
    /// <summary>Whether the host only observes the group.</summary>
    public bool IsObserver { get; private init; }

    public static LeaderElectionBuilder Add(
        LeaderElectionBuilder builder,
        GroupLayout layout,
        Action<GroupOptions>? configure,
        Func<IServiceProvider, Partition, Leadership, CancellationToken, Task> work,
        Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>>? names = null,
        Func<IServiceProvider, string?>? problem = null)
    {
        ArgumentNullException.ThrowIfNull(work);
        string name = builder.Name;
        Register(
            builder, new(RunAsync, services => problem?.Invoke(services) ?? UnfitFence(services, name) ?? MissingRecords(services, name)));
        builder.AddOptions(
            (options => options.Layout = layout) + configure,
            (services, options) => options.ProblemsOf(name, services.OptionsOf<LeaderElectionOptions>(name)));
        return builder;

        Task RunAsync(IServiceProvider services, IReadOnlyList<IFence> fences, CancellationToken stopping)
        {
            GroupWork groupWork = new((partition, leadership) => RunInScopeAsync(services, partition, leadership))
            {
                Fences = [.. fences.Cast<IGroupFence>()],
                Names = names is null ? null : cancellationToken => GetNamesAsync(services, cancellationToken),
            };
            GroupOptions options = services.GetRequiredService<IOptionsMonitor<GroupOptions>>().Get(name);
            return new GroupRunner(services.Election(name), options, groupWork, services.GetRequiredKeyedService<PartitionGroup>(name))
            { AwaitsDeposed = true }.RunAsync(stopping);
        }

        async Task RunInScopeAsync(IServiceProvider services, Partition partition, Leadership leadership)
        {
            await using WorkScope scope = WorkServices.Of(services, name).CreateScope(leadership);
            await work(scope, partition, leadership, leadership.Lost);
        }

        // The result may be a query, which must run while its scope lasts.
        async Task<IEnumerable<string>> GetNamesAsync(IServiceProvider services, CancellationToken cancellationToken)
        {
            await using AsyncServiceScope scope = services.CreateAsyncScope();
            return NameList.Collect(await names!(scope.ServiceProvider, cancellationToken));
        }
    }

    public static LeaderElectionBuilder AddObserver(LeaderElectionBuilder builder)
    {
        string name = builder.Name;
        HostedGroup observer = new(
            (services, _, stopping) => ObserveAsync(services, name, stopping), services => MissingRecords(services, name));
        return Register(builder, observer with { IsObserver = true });
    }

    private static LeaderElectionBuilder Register(LeaderElectionBuilder builder, HostedGroup group)
    {
        (IServiceCollection services, string name) = (builder.Services, builder.Name);
        builder.Add(group);
        services.AddKeyedSingleton(name, (provider, _) =>
            new PartitionGroup(provider.Election(name), provider.Election(name).Runtime.Time));
        services.TryAddSingleton(provider => AmbiguousService.Single<PartitionGroup>(provider, "groups", each => each.Name));
        return builder;
    }

    /// <summary>An observer owns nothing, so no error stops its host. It keeps the last snapshot.</summary>
    private static async Task ObserveAsync(IServiceProvider services, string name, CancellationToken stopping)
    {
        LeaderElection election = services.Election(name);
        GroupJournal journal = new(election, services.GetRequiredKeyedService<PartitionGroup>(name));
        for (Backoff backoff = new(election.Options.RetryDelay, election.Runtime); ; await backoff.PauseAsync(stopping))
        {
            try
            {
                await foreach (GroupSnapshot _ in journal.Group.ObserveAsync(stopping)) journal.Reached();
            }
            catch (LeaderElectionException exception)
            {
                journal.RequestFailed(exception);
            }
        }
    }

    private static string? UnfitFence(IServiceProvider services, string name) =>
        services.AllFencesOf(name).FirstOrDefault(fence => fence is not IGroupFence) is { } fence
            ? $"{fence.GetType().Name} keeps one token, but each partition has its own. Give WithFence an {nameof(IGroupFence)}."
            : null;

    private static string? MissingRecords(IServiceProvider services, string name)
    {
        try
        {
            services.GetRequiredKeyedService<PartitionGroup>(name);
            return null;
        }
        catch (NotSupportedException exception)
        {
            return $"A group needs a backend with records. {exception.Message}";
        }
    }
}
