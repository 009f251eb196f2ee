namespace Tenure;

/// <summary>One of the works of a <see cref="LeaderWorkload"/>.</summary>
/// <param name="RunAsync">Runs the work for one leadership, with the services of its own scope.</param>
/// <param name="Problem">Returns why the work could never run in this host, or null.</param>
internal record LeaderWork(Func<WorkScope, Leadership, CancellationToken, Task> RunAsync, Func<HostedElection, string?>? Problem = null)
{
    /// <summary>Whether the work may go on for the drain timeout after its token was cancelled for a resignation.</summary>
    public bool Drains { get; init; }

    /// <summary>Whether any leader can do it. A host that has no other work hands over to those that have.</summary>
    public bool OnlyServesRequests { get; init; }

    /// <summary>Whether it is the application's code itself. A work of the library filters the code that it calls.</summary>
    public bool IsUserCode { get; init; }

    public Task CallAsync(WorkScope scope, CancellationToken lost) => IsUserCode
        ? new FilteredCall(scope, subject: null, () => RunAsync(scope, scope.Leadership, lost), lost).RunAsync()
        : RunAsync(scope, scope.Leadership, lost);
}
