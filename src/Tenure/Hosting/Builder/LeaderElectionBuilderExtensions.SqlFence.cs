using System.Data.Common;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure;
using Tenure.Jobs;

namespace Microsoft.Extensions.DependencyInjection;

// Adds a fence in a SQL database to an election of a host.
public static partial class LeaderElectionBuilderExtensions
{
    /// <summary>Registers the election's <see cref="SqlFence"/>, in the database of the container's <see cref="DbDataSource"/>.</summary>
    /// <inheritdoc cref="WithSqlFence(LeaderElectionBuilder, Func{IServiceProvider, DbDataSource}, SqlFenceOptions)"/>
    public static LeaderElectionBuilder WithSqlFence(this LeaderElectionBuilder builder, SqlFenceOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        string name = builder.Name;
        return builder.WithSqlFence(
            services => services.GetService<DbDataSource>() ?? throw new InvalidOperationException(
                $"Election '{name}': {nameof(WithSqlFence)} found no {nameof(DbDataSource)} in the container. Register one, for example "
                + "with AddNpgsqlDataSource or AddMySqlDataSource, or pass a function that returns it."),
            options);
    }

    /// <summary>Registers the election's <see cref="SqlFence"/>, in the database of a data source.</summary>
    /// <remarks>
    /// The host checks at startup that the fence exists, and raises it before each leadership's work starts. Leader work
    /// that asks the container for a <see cref="SqlFence"/> gets that of its own election. The fence is also a keyed
    /// service, whose key is the election's name. For a group, it is the fence of <see cref="SqlFence.ForGroup"/>.
    /// </remarks>
    /// <param name="builder">The election.</param>
    /// <param name="dataSource">Returns the data source. The host calls it once, and does not dispose of the result.</param>
    /// <param name="options">The table, the database and the lock timeout.</param>
    /// <exception cref="ArgumentException">The election's or the table's name breaks a rule.</exception>
    public static LeaderElectionBuilder WithSqlFence(
        this LeaderElectionBuilder builder, Func<IServiceProvider, DbDataSource> dataSource, SqlFenceOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(dataSource);
        string name = builder.Name;
        SqlFence ofElection = new(name, options) { ServesJobs = builder.Registration.Workload is JobSetWorkload };
        // A later call may make the election a group.
        Lazy<SqlFence> fence = new(() => builder.IsGroup ? SqlFence.ForGroup(name, options) : ofElection);
        builder.Services.AddKeyedSingleton(name, (_, _) => fence.Value);
        builder.Services.AddSingleton(_ => fence.Value.Dumps);
        builder.Services.TryAddTransient(ResolveSqlFence);
        if (options?.PerTenant == true) return builder.WithFence(_ => fence.Value.WithoutDatabase());
        return builder.WithFence(services => fence.Value.Over(dataSource(services) ?? throw new InvalidOperationException(
            $"Election '{name}': the function given to {nameof(WithSqlFence)} returned null.")));
    }

    internal static SqlFence ResolveSqlFence(IServiceProvider services)
    {
        // A singleton is created outside the leadership of the work that needs it.
        if ((RunContext.Current ?? RunFlow.Replaced)?.Token is { } token)
        {
            return SqlFence.FindFor(token, services.GetKeyedService<SqlFence>) ?? throw new InvalidOperationException(
                $"Election '{token.Registration}' has no {nameof(SqlFence)}, and that of another election would refuse its "
                + $"tokens. Add {nameof(WithSqlFence)}() to it.");
        }

        SqlFence[] fences = [.. ServiceGraph.GetAllKeyed<SqlFence>(services).DistinctBy(fence => fence.Scope)];
        return fences is [var only]
            ? services.GetRequiredKeyedService<SqlFence>(only.Scope)
            : throw new InvalidOperationException(
                $"Several elections have a {nameof(SqlFence)}. Outside leader work, choose one with "
                + $"[FromKeyedServices(\"{fences[0].Scope}\")].");
    }
}
