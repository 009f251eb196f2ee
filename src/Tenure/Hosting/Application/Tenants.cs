namespace Tenure.Application;

/// <summary>What <c>UseTenants</c> has declared.</summary>
/// <param name="ListAsync">Gets the services of a scope of its own.</param>
/// <param name="Enter">Prepares the scope of a tenant's work.</param>
/// <param name="Problem">Returns why the host cannot create the class with the list, or null.</param>
internal sealed record Tenants(
    Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>> ListAsync,
    Action<IServiceProvider, string>? Enter,
    Func<IServiceProvider, string?> Problem)
{
    /// <summary>Enters a tenant in the scope of its run, and in each scope that the work will create.</summary>
    public void EnterRun(WorkScope scope, string tenant)
    {
        if (Enter is null) return;
        // Later calls get the flow of the first. They must not replace an AsyncLocal of their caller, who may have switched the tenant.
        ExecutionContext flow = ExecutionContext.Capture()!;
        Enter(scope.ServiceProvider, tenant);
        scope.PrepareNested = nested => ExecutionContext.Run(flow, _ => Enter(nested, tenant), state: null);
    }
}
