namespace Tenure.Application;

/// <summary>What <c>UseTenants</c> has declared.</summary>
/// <param name="ListAsync">Gets the services of a scope of its own.</param>
/// <param name="Enter">Prepares the scope of a tenant's work.</param>
/// <param name="Problem">Returns why the host cannot create the class with the list, or null.</param>
internal sealed record Tenants(
    Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>> ListAsync,
    Action<IServiceProvider, string>? Enter,
    Func<IServiceProvider, string?> Problem);
