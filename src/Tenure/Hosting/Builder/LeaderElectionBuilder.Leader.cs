using System.Diagnostics.CodeAnalysis;

namespace Tenure;

// Adds the works of a leader.
public sealed partial class LeaderElectionBuilder
{
    /// <summary>
    /// Runs the work whenever this host leads. The host campaigns, and runs the work when it wins. When the
    /// leadership is lost, it cancels the work, waits for its end, and campaigns again. When the host stops,
    /// the work ends before another candidate can lead.
    /// </summary>
    /// <remarks>
    /// All works of an election run together, under one leadership. If one throws, the others are cancelled and the host
    /// resigns, and another host leads next. A work that returns is done: the host keeps the leadership, and only the next
    /// leader runs it again.
    /// </remarks>
    /// <typeparam name="TWork">The type of the work. Each leadership gets a new object, in its own scope.</typeparam>
    public LeaderElectionBuilder RunWhileLeader<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TWork>()
        where TWork : class, ILeaderWork =>
        Add(new LeaderWork(
            (services, leadership, lost) => WorkActivator.Get<TWork>(services).RunAsync(leadership, lost),
            WorkActivator.Check<TWork>)
        { IsUserCode = true });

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
        return Add(new LeaderWork((scope, leadership, lost) => work(scope.ServiceProvider, leadership, lost)) { IsUserCode = true });
    }

    /// <summary>
    /// Keeps this host from ever leading, whatever work it has. It still knows the leader through <see cref="ILeaderStatus"/>, and
    /// forwards requests to it. A campaign through <see cref="ILeaderElection"/> remains possible.
    /// </summary>
    public LeaderElectionBuilder ObserveOnly()
    {
        Unbuilt.ObservesOnly = true;
        return this;
    }

    /// <summary>
    /// Lets a host without work lead again after the election's work was removed for good. Otherwise, once a host with work has taken
    /// part, the others wait for one. You can remove the call when such a host has led.
    /// </summary>
    public LeaderElectionBuilder LeadWithoutWork()
    {
        Unbuilt.LeadsWithoutWork = true;
        return this;
    }

    /// <summary>
    /// Stops the host with exit code 1 when its leadership ends, for work that can start only once in a process. That includes a
    /// failure of the work and a handover, so something must restart the process. It does not apply to jobs or groups.
    /// </summary>
    public LeaderElectionBuilder StopHostOnLoss()
    {
        Unbuilt.StopsHostOnLoss = true;
        return this;
    }

    /// <exception cref="InvalidOperationException">The name has another kind of workload.</exception>
    internal LeaderElectionBuilder Add(LeaderWork work) => Registration.Workload is LeaderWorkload earlier
        ? SetWorkload(new LeaderWorkload([.. earlier.Works, work]))
        : Run(new LeaderWorkload([work]));
}
