using Tenure.Jobs;

namespace Tenure;

/// <summary>The run that an <see cref="IRunFilter"/> surrounds.</summary>
public sealed class RunFilterContext
{
    private readonly FilteredCall _call;

    internal RunFilterContext(FilteredCall call) => _call = call;

    /// <summary>The run's scope. The work gets its services from the same one.</summary>
    public IServiceProvider Services => _call.Scope.ServiceProvider;

    /// <summary>The leadership under which the work runs.</summary>
    public Leadership Leadership => _call.Scope.Leadership;

    /// <summary>The token that the work gets. It is cancelled when the run must stop.</summary>
    public CancellationToken CancellationToken => _call.Lost;

    /// <summary>The tenant of a job or a work, or the name in <c>RunForEachName</c>; null in other runs.</summary>
    public string? Tenant => Tick?.ScheduleName ?? Partition?.ListedName;

    /// <summary>The tick of a job; null in other runs.</summary>
    public Tick? Tick => Attempt?.Tick;

    /// <summary>The partition or name in a group; null in other runs.</summary>
    public Partition? Partition => _call.Subject as Partition;

    /// <summary>
    /// Whether the job's tick gets no further attempt if the run ends with an exception now. Read it after the exception, because
    /// a deployment or an operator can change it during the run. It is false in other runs, which always start again.
    /// </summary>
    public bool IsLastAttempt => Attempt?.Run.IsLastAttempt == true;

    internal WorkScope Scope => _call.Scope;

    private TickAttempt? Attempt => Scope.Context.Effect as TickAttempt;

    /// <summary>
    /// Gives the job's tick no further attempt if this run fails. The tick is then listed as failed, and can be run again. This
    /// does not affect a run that a stop or a lost leadership interrupts, or other work than jobs.
    /// </summary>
    public void StopRetrying() => Attempt?.Run.StopsRetries = true;
}
