using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Tenure;
using Tenure.Sql;

namespace Microsoft.Extensions.DependencyInjection;

// Puts elections on MySQL, MariaDB, SQLite or SQL Server, with the application's own driver.
public static partial class LeaderElectionBuilderExtensions
{
    /// <summary>
    /// Uses the application's database: that of the <see cref="DbDataSource"/> in the container, or else of its only keyed data
    /// source or <c>DbContext</c>. The host does not start if it has none of these, or several to choose from.
    /// </summary>
    /// <param name="builder">The election.</param>
    /// <param name="configure">Sets the table, and how the candidate uses it.</param>
    public static LeaderElectionBuilder UseSql(
        this LeaderElectionBuilder builder, Action<SqlElectionOptions>? configure = null) =>
        builder.UseRegisteredSql(
            clients => clients.OnlyDatabase<DbDataSource>(nameof(UseSql)) ?? throw new UnknownClientException(
                $"{nameof(UseSql)} found no {nameof(DbDataSource)} or DbContext in the container. Register one with "
                + "AddSingleton<DbDataSource>, AddMySqlDataSource or AddDbContext, or pass a function that creates a connection"),
            configure);

    /// <summary>Uses the database of a keyed <see cref="DbDataSource"/>, as <c>AddKeyedMySqlDataSource</c> registers it.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="connectionName">The data source's key.</param>
    /// <param name="configure">Sets the table, and how the candidate uses it.</param>
    public static LeaderElectionBuilder UseSql(
        this LeaderElectionBuilder builder, string connectionName, Action<SqlElectionOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(connectionName);
        return builder.UseRegisteredSql(
            clients => clients.Keyed<DbDataSource>(connectionName)
                ?? throw clients.Missing<DbDataSource>(connectionName, orConnectionString: false),
            configure);
    }

    /// <summary>Uses the database of an Entity Framework Core context, with its driver and its credentials.</summary>
    /// <typeparam name="TContext">A <c>DbContext</c> that is registered in the container.</typeparam>
    /// <param name="builder">The election.</param>
    /// <param name="configure">Sets the table, and how the candidate uses it.</param>
    public static LeaderElectionBuilder UseSql<TContext>(this LeaderElectionBuilder builder, Action<SqlElectionOptions>? configure = null)
        where TContext : class, IAsyncDisposable =>
        builder.UseRegisteredSql(clients => clients.DatabaseOf(typeof(TContext)), configure);

    /// <summary>Uses the application's database, with options from a configuration.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="configuration">A section whose keys are those of <see cref="SqlElectionOptions"/>. The host does
    /// not start if the section does not exist, a key is unknown or a value cannot be read.</param>
    public static LeaderElectionBuilder UseSql(this LeaderElectionBuilder builder, IConfiguration configuration) =>
        builder.UseSql(builder.Read<SqlElectionOptions>(configuration));

    /// <summary>Uses the database of this data source.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="dataSource">The application's data source. The election never disposes of it.</param>
    /// <param name="configure">Sets the table, and how the candidate uses it.</param>
    public static LeaderElectionBuilder UseSql(
        this LeaderElectionBuilder builder, DbDataSource dataSource, Action<SqlElectionOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return builder.UseSql(_ => dataSource, configure);
    }

    /// <summary>Uses the database of the data source that a function returns, for example a keyed service.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="dataSource">Called once. The election never disposes of the result.</param>
    /// <param name="configure">Sets the table, and how the candidate uses it.</param>
    [OverloadResolutionPriority(1)] // A lambda that ignores its parameter is also a valid Action.
    public static LeaderElectionBuilder UseSql(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, DbDataSource> dataSource,
        Action<SqlElectionOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return builder.RegisterSql(
            services => ReservedConnection.Of(dataSource(services) ?? throw new InvalidOperationException(
                $"Election '{builder.Name}': the function given to {nameof(UseSql)} returned null.")),
            configure);
    }

    /// <summary>Uses the database that a function connects to, for a driver without a data source of its own.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="createConnection">Returns a new connection, which the election opens and disposes of.</param>
    /// <param name="configure">Sets the table, and how the candidate uses it.</param>
    public static LeaderElectionBuilder UseSql(
        this LeaderElectionBuilder builder,
        Func<DbConnection> createConnection,
        Action<SqlElectionOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(createConnection);
        return builder.RegisterSql(_ => ReservedConnection.Of(createConnection), configure);
    }

    private static LeaderElectionBuilder UseRegisteredSql(
        this LeaderElectionBuilder builder, Func<ApplicationClients, DbDataSource> find, Action<SqlElectionOptions>? configure) =>
        builder.UseSql(services => ApplicationClients.Find(services, builder.Name, find), configure);

    private static LeaderElectionBuilder RegisterSql(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, ReservedConnection> connection,
        Action<SqlElectionOptions>? configure)
    {
        builder.Services.AddKeyedSingleton(builder.Name, (services, _) => connection(services));
        return builder.Use<SqlElectionOptions>((sql => sql.CreateTable &= builder.CreatesTables) + configure, (services, context, sql) =>
            sql.Connect(context, services.GetRequiredKeyedService<ReservedConnection>(builder.Name)));
    }
}
