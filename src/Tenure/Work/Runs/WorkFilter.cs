namespace Tenure;

/// <summary>Code around each call of a registration's works.</summary>
/// <param name="InvokeAsync">Gets the call, and the rest of it: the later filters and the work.</param>
/// <param name="Problem">Returns why the filter could never run in this host, or null.</param>
internal sealed record WorkFilter(Func<FilteredCall, Func<Task>, Task> InvokeAsync, Func<HostedElection, string?>? Problem);
