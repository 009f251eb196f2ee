using System.Diagnostics.CodeAnalysis;
using Tenure;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.DependencyInjection;

// Adds filters around the runs of a job set, a group or an election.
public static partial class LeaderElectionBuilderExtensions
{
    /// <summary>
    /// Adds a filter around each run of this builder's jobs or works, also of those that were added before. The first filter is
    /// the outermost. Sources, startup steps and endpoints are not filtered.
    /// </summary>
    /// <typeparam name="TFilter">Each run gets a new object from its scope, when the filter before it calls <c>next</c>.</typeparam>
    public static LeaderElectionBuilder AddRunFilter<[DynamicallyAccessedMembers(PublicConstructors)] TFilter>(
        this LeaderElectionBuilder builder)
        where TFilter : class, IRunFilter => AddFilter(
        builder,
        (context, next) => WorkActivator.Get<TFilter>(context.Services).InvokeAsync(context, next),
        hosted => WorkActivator.MissingService<TFilter>(hosted.Services));

    /// <inheritdoc cref="AddRunFilter{TFilter}" path="/summary"/>
    /// <param name="builder">The election or the group.</param>
    /// <param name="filter">Works like <see cref="IRunFilter.InvokeAsync"/>.</param>
    public static LeaderElectionBuilder AddRunFilter(
        this LeaderElectionBuilder builder, Func<RunFilterContext, RunFilterDelegate, Task> filter) =>
        AddFilter(builder, filter, problem: null);

    private static LeaderElectionBuilder AddFilter(
        LeaderElectionBuilder builder, Func<RunFilterContext, RunFilterDelegate, Task> filter, Func<HostedElection, string?>? problem)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(filter);
        WorkFilter added = new((call, rest) => filter(new RunFilterContext(call), _ => rest()), problem);
        builder.Unbuilt.Filters = [.. builder.Registration.Filters, added];
        return builder;
    }
}
