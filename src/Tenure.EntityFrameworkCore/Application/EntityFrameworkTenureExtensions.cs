using Microsoft.EntityFrameworkCore;
using Tenure;
using Tenure.Application;
using Tenure.EntityFrameworkCore;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds an application whose database is that of a <see cref="DbContext"/>.</summary>
public static class EntityFrameworkTenureExtensions
{
    /// <summary>
    /// Adds the elections, the fences, their tables and the diagnostics of an application, in the database of a context. All
    /// contexts of that database are fenced. Each module can call this with the same name and its own context, in any order.
    /// </summary>
    /// <typeparam name="TContext">A context that is registered with <c>AddDbContext</c> or its relatives, before or after this call.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">Identifies the application in its database. All replicas need the same name.</param>
    /// <exception cref="ArgumentException">The name is not valid, or is that of another election.</exception>
    public static TenureBuilder AddTenure<TContext>(this IServiceCollection services, string name)
        where TContext : DbContext
    {
        TenureBuilder builder = services.AddTenure(name);
        HostedApplication application = builder.Application;
        if (application.Database.GetType() != typeof(ApplicationDatabase)) return builder;
        application.Database = new ContextDatabase<TContext>(name);
        application.ForEachElection(election => election.FenceContexts<TContext>(
            host => host.GetRequiredKeyedService<SqlFence>(election.Name), coversDatabase: true));
        return builder;
    }

    /// <summary>
    /// Applies the migrations of each context that <c>AddTenure</c> has named, on one replica, while the others wait. A context
    /// without any migration gets its tables as from <c>EnsureCreated</c>. The step's name is <c>migrate</c>.
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="configure">Sets how long this replica waits for its turn.</param>
    public static TenureBuilder MigrateAtStartup(this TenureBuilder builder, Action<StartupStepOptions>? configure = null) =>
        throw new NotImplementedException();
}
