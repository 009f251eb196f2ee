using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure;
using Tenure.Groups;
using Tenure.Protocols.Groups;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.DependencyInjection;

// Makes an election a group. The election's name is the group's, and it has no other work.
public static partial class LeaderElectionBuilderExtensions
{
    /// <summary>
    /// Spreads numbered partitions evenly over the members, and runs the work once for each partition that this member owns.
    /// Each partition has one owner at a time, and a fencing token of its own.
    /// </summary>
    /// <typeparam name="TWork">The type of the work. Each leadership of a partition gets a new object, in its own scope.</typeparam>
    /// <param name="builder">The group's election.</param>
    /// <param name="count">The number of partitions, from 1 to 32,768. A member with another count than the group's does not start.</param>
    /// <param name="configure">Sets the group's options.</param>
    public static LeaderElectionBuilder RunForEachPartition<[DynamicallyAccessedMembers(PublicConstructors)] TWork>(
        this LeaderElectionBuilder builder, int count, Action<GroupOptions>? configure = null)
        where TWork : class, IPartitionWork =>
        builder.AddMember(new(GroupKind.Partitions, count), configure, RunAsync<TWork>, problem: WorkActivator.Check<TWork>);

    /// <inheritdoc cref="RunForEachPartition{TWork}" path="/*[not(self::typeparam)]"/>
    /// <param name="builder">The group's election.</param>
    /// <param name="count">The number of partitions, from 1 to 32,768. A member with another count than the group's does not start.</param>
    /// <param name="work">Gets the services of its own scope, and the arguments of <see cref="IPartitionWork.RunAsync"/>.</param>
    /// <param name="configure">Sets the group's options.</param>
    public static LeaderElectionBuilder RunForEachPartition(
        this LeaderElectionBuilder builder,
        int count,
        Func<IServiceProvider, Partition, Leadership, CancellationToken, Task> work,
        Action<GroupOptions>? configure = null) =>
        builder.AddMember(new(GroupKind.Partitions, count), configure, work);

    /// <summary>
    /// Spreads a changing list of names, such as tenants, evenly over the members, and runs the work once for each name that
    /// this member owns. Each name has one owner at a time, and a fencing token of its own.
    /// </summary>
    /// <typeparam name="TWork">The type of the work. Each leadership of a name gets a new object, in its own scope.</typeparam>
    /// <typeparam name="TNames">The type that lists the names. Each call gets a new object, in its own scope.</typeparam>
    /// <param name="builder">The group's election.</param>
    /// <param name="configure">Sets the group's options.</param>
    public static LeaderElectionBuilder RunForEachName<
        [DynamicallyAccessedMembers(PublicConstructors)] TWork, [DynamicallyAccessedMembers(PublicConstructors)] TNames>(
        this LeaderElectionBuilder builder, Action<GroupOptions>? configure = null)
        where TWork : class, IPartitionWork
        where TNames : class, INameSource =>
        builder.AddMember(
            GroupLayout.Names,
            configure,
            RunAsync<TWork>,
            GetNamesAsync<TNames>,
            hosted => WorkActivator.Check<TWork>(hosted) ?? WorkActivator.MissingService<TNames>(hosted.Services));

    /// <inheritdoc cref="RunForEachName{TWork, TNames}" path="/summary"/>
    /// <param name="builder">The group's election.</param>
    /// <param name="names">Gets the services of its own scope, and works like <see cref="INameSource.GetNamesAsync"/>.</param>
    /// <param name="work">Gets the services of its own scope, and the arguments of <see cref="IPartitionWork.RunAsync"/>.</param>
    /// <param name="configure">Sets the group's options.</param>
    public static LeaderElectionBuilder RunForEachName(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>> names,
        Func<IServiceProvider, Partition, Leadership, CancellationToken, Task> work,
        Action<GroupOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(names);
        return builder.AddMember(GroupLayout.Names, configure, work, names);
    }

    /// <summary>
    /// Runs the work on at most this many members at a time. Each of them takes one place, which is a partition with a fencing
    /// token of its own. The other members wait for a free place.
    /// </summary>
    /// <typeparam name="TWork">The type of the work. Each leadership of a place gets a new object, in its own scope.</typeparam>
    /// <param name="builder">The group's election.</param>
    /// <param name="count">The number of places, from 1 to 250. A member with another count than the group's does not start.</param>
    public static LeaderElectionBuilder RunOnAtMost<[DynamicallyAccessedMembers(PublicConstructors)] TWork>(
        this LeaderElectionBuilder builder, int count)
        where TWork : class, IPartitionWork =>
        builder.AddMember(new(GroupKind.Places, count), configure: null, RunAsync<TWork>, problem: WorkActivator.Check<TWork>);

    /// <inheritdoc cref="RunOnAtMost{TWork}" path="/summary"/>
    /// <param name="builder">The group's election.</param>
    /// <param name="count">The number of places, from 1 to 250. A member with another count than the group's does not start.</param>
    /// <param name="work">Gets the services of its own scope, and the arguments of <see cref="IPartitionWork.RunAsync"/>.</param>
    public static LeaderElectionBuilder RunOnAtMost(
        this LeaderElectionBuilder builder, int count, Func<IServiceProvider, Partition, Leadership, CancellationToken, Task> work) =>
        builder.AddMember(new(GroupKind.Places, count), configure: null, work);

    /// <summary>Lists this host in a group without partitions for as long as it runs. <see cref="PartitionGroup"/> has the list.</summary>
    public static LeaderElectionBuilder JoinGroup(this LeaderElectionBuilder builder) =>
        builder.AddMember(new(GroupKind.Members, 0), configure: null, (_, _, _, _) => Task.CompletedTask);

    /// <summary>Keeps <see cref="PartitionGroup.Current"/> up to date in a host that is no member, such as a gateway.</summary>
    public static LeaderElectionBuilder ObserveGroup(this LeaderElectionBuilder builder) => builder.AddGroup(new ObserverWorkload());

    internal static LeaderElectionBuilder AddMember(
        this LeaderElectionBuilder builder,
        GroupLayout layout,
        Action<GroupOptions>? configure,
        Func<IServiceProvider, Partition, Leadership, CancellationToken, Task> work,
        Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>>? names = null,
        Func<HostedElection, string?>? problem = null)
    {
        ArgumentNullException.ThrowIfNull(work);
        builder.AddGroup(new MemberWorkload(work, names, problem));
        builder.AddOptions(
            (options => options.Layout = layout) + configure,
            (services, name) => GroupOptions.ProblemsOf(name, services.OptionsOf<LeaderElectionOptions>(name)));
        return builder;
    }

    private static LeaderElectionBuilder AddGroup(this LeaderElectionBuilder builder, GroupWorkload workload)
    {
        builder.Run(workload);
        builder.Services.AddKeyedSingleton(builder.Name, (provider, _) =>
        {
            LeaderElection election = provider.Election(builder.Name);
            PartitionGroup group = new(election, election.Runtime.Time);
            // Probes arrive while the host still starts, before the workload has a monitor of its own.
            election.Health.SetMonitor(new GroupMonitor(election, group, isObserver: !workload.Leads));
            return group;
        });
        builder.Services.TryAddSingleton(provider => AmbiguousService.Single<PartitionGroup>(provider, "groups", group => group.Name));
        return builder;
    }

    private static Task RunAsync<[DynamicallyAccessedMembers(PublicConstructors)] TWork>(
        IServiceProvider services, Partition partition, Leadership leadership, CancellationToken lost)
        where TWork : class, IPartitionWork =>
        WorkActivator.Get<TWork>(services).RunAsync(partition, leadership, lost);

    private static Task<IEnumerable<string>> GetNamesAsync<[DynamicallyAccessedMembers(PublicConstructors)] TNames>(
        IServiceProvider services, CancellationToken cancellationToken)
        where TNames : class, INameSource =>
        WorkActivator.Get<TNames>(services).GetNamesAsync(cancellationToken);
}
