using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Tenure;
using Tenure.Jobs;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds a scheduled job to an election.</summary>
public static class ScheduleLeaderElectionBuilderExtensions
{
    /// <summary>
    /// Runs a job on a schedule, on the replica that leads. By default each tick starts at most once, a takeover loses no
    /// tick, and runs do not overlap. An election has one job, which has the election's name.
    /// </summary>
    /// <typeparam name="TWork">The type of the job. Each run gets a new object, in its own scope.</typeparam>
    /// <param name="builder">The job's election.</param>
    /// <param name="expression">A cron expression such as <c>30 2 * * *</c>: see <see cref="ScheduleOptions.Expression"/>.</param>
    /// <param name="configure">Sets the time zone, the attempts and other options.</param>
    /// <exception cref="InvalidOperationException">The election already has a job.</exception>
    public static LeaderElectionBuilder RunOnSchedule<[DynamicallyAccessedMembers(PublicConstructors)] TWork>(
        this LeaderElectionBuilder builder, string expression, Action<ScheduleOptions>? configure = null)
        where TWork : class, IScheduledWork =>
        JobWork.Add(builder, Set(expression) + configure, RunAsync<TWork>, WorkActivator.Check<TWork>);

    /// <inheritdoc cref="RunOnSchedule{TWork}(LeaderElectionBuilder, string, Action{ScheduleOptions})"/>
    /// <param name="builder">The job's election.</param>
    /// <param name="interval">Whole seconds. The ticks are its multiples in Unix time, so each hour means at each full hour.</param>
    /// <param name="configure">Sets the attempts and other options.</param>
    public static LeaderElectionBuilder RunOnSchedule<[DynamicallyAccessedMembers(PublicConstructors)] TWork>(
        this LeaderElectionBuilder builder, TimeSpan interval, Action<ScheduleOptions>? configure = null)
        where TWork : class, IScheduledWork =>
        builder.RunOnSchedule<TWork>(Timetable.ExpressionOf(interval), configure);

    /// <inheritdoc cref="RunOnSchedule{TWork}(LeaderElectionBuilder, string, Action{ScheduleOptions})"/>
    /// <param name="builder">The job's election.</param>
    /// <param name="configuration">A section with the keys of <see cref="ScheduleOptions"/>, or whose value is the expression.
    /// It is read once. The host does not start if it is missing, or has an unknown key.</param>
    /// <param name="configure">Changes the options after the section was read.</param>
    public static LeaderElectionBuilder RunOnSchedule<[DynamicallyAccessedMembers(PublicConstructors)] TWork>(
        this LeaderElectionBuilder builder, IConfiguration configuration, Action<ScheduleOptions>? configure = null)
        where TWork : class, IScheduledWork =>
        JobWork.Add(builder, Read(builder, configuration) + configure, RunAsync<TWork>, WorkActivator.Check<TWork>);

    /// <summary>Runs a function on a schedule, on the replica that leads, with the guarantees of the other overloads.</summary>
    /// <param name="builder">The job's election.</param>
    /// <param name="expression">A cron expression such as <c>30 2 * * *</c>: see <see cref="ScheduleOptions.Expression"/>.</param>
    /// <param name="work">Gets the services of the run's own scope, and the arguments of <see cref="IScheduledWork.RunAsync"/>.</param>
    /// <param name="configure">Sets the time zone, the attempts and other options.</param>
    public static LeaderElectionBuilder RunOnSchedule(
        this LeaderElectionBuilder builder,
        string expression,
        Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work,
        Action<ScheduleOptions>? configure = null) =>
        JobWork.Add(builder, Set(expression) + configure, work);

    /// <summary>Runs a function at a fixed interval, on the replica that leads, with the guarantees of the other overloads.</summary>
    /// <param name="builder">The job's election.</param>
    /// <param name="interval">Whole seconds. The ticks are its multiples in Unix time, so each hour means at each full hour.</param>
    /// <param name="work">Gets the services of the run's own scope, and the arguments of <see cref="IScheduledWork.RunAsync"/>.</param>
    /// <param name="configure">Sets the attempts and other options.</param>
    public static LeaderElectionBuilder RunOnSchedule(
        this LeaderElectionBuilder builder,
        TimeSpan interval,
        Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work,
        Action<ScheduleOptions>? configure = null) =>
        builder.RunOnSchedule(Timetable.ExpressionOf(interval), work, configure);

    /// <summary>Runs a function on a configured schedule, on the replica that leads, with the guarantees of the other overloads.</summary>
    /// <param name="builder">The job's election.</param>
    /// <param name="configuration">A section with the keys of <see cref="ScheduleOptions"/>, or whose value is the expression.</param>
    /// <param name="work">Gets the services of the run's own scope, and the arguments of <see cref="IScheduledWork.RunAsync"/>.</param>
    /// <param name="configure">Changes the options after the section was read.</param>
    public static LeaderElectionBuilder RunOnSchedule(
        this LeaderElectionBuilder builder,
        IConfiguration configuration,
        Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work,
        Action<ScheduleOptions>? configure = null) =>
        JobWork.Add(builder, Read(builder, configuration) + configure, work);

    private static Action<ScheduleOptions> Set(string expression) => options => options.Expression = expression;

    private static Action<ScheduleOptions> Read(LeaderElectionBuilder builder, IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        return options => options.Read(builder.Name, configuration);
    }

    internal static Task RunAsync<[DynamicallyAccessedMembers(PublicConstructors)] TWork>(
        IServiceProvider services, Tick tick, Leadership leadership, CancellationToken lost)
        where TWork : class, IScheduledWork =>
        WorkActivator.Get<TWork>(services).RunAsync(tick, leadership, lost);
}
