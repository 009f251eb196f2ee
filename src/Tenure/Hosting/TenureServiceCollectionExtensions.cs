using Tenure;
using Tenure.Application;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds applications, elections and fences to a host.</summary>
public static partial class TenureServiceCollectionExtensions
{
    /// <summary>
    /// Adds the elections, the fences, their tables and the diagnostics of an application, in the database of the container's
    /// <see cref="System.Data.Common.DbDataSource"/>. With EF Core, name the context instead: <c>AddTenure&lt;TContext&gt;</c>.
    /// Without a SQL database, also call <see cref="TenureBuilder.WithoutDatabase"/>. Each module can call this with the same
    /// name, in any order.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="name">Identifies the application in its database. All replicas need the same name.</param>
    /// <exception cref="ArgumentException">The name is not valid, or is that of another election.</exception>
    public static TenureBuilder AddTenure(this IServiceCollection services, string name) =>
        new(HostedApplication.In(services, name, election => services.AddLeaderElection(election)));
}
