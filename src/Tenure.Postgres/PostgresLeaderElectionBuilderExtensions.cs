using System.Data.Common;
using Microsoft.Extensions.Configuration;
using Npgsql;
using Tenure;
using Tenure.Postgres;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts elections on PostgreSQL.</summary>
public static class PostgresLeaderElectionBuilderExtensions
{
    /// <summary>
    /// Uses the application's database: that of the <see cref="NpgsqlDataSource"/> in the container, or else of its only keyed
    /// data source or <c>DbContext</c>. The host does not start if it has none of these, or several to choose from.
    /// </summary>
    public static LeaderElectionBuilder UsePostgres(this LeaderElectionBuilder builder) => builder.UsePostgres((PostgresOptions _) => { });

    /// <summary>Uses the database of a connection string, or of the connection with this name.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="connectionString">A connection string of Npgsql, the key of an <see cref="NpgsqlDataSource"/> in the container,
    /// or a name in the configuration's section <c>ConnectionStrings</c>.</param>
    public static LeaderElectionBuilder UsePostgres(this LeaderElectionBuilder builder, string connectionString) =>
        builder.Register(postgres => postgres.ConnectionString = connectionString);

    /// <summary>Uses the database of an Entity Framework Core context, with its credentials and its TLS settings.</summary>
    /// <typeparam name="TContext">A <c>DbContext</c> that is registered in the container.</typeparam>
    /// <param name="builder">The election.</param>
    /// <param name="configure">Sets further options, except <see cref="PostgresOptions.ConnectionString"/>.</param>
    public static LeaderElectionBuilder UsePostgres<TContext>(this LeaderElectionBuilder builder, Action<PostgresOptions>? configure = null)
        where TContext : class, IAsyncDisposable
    {
        builder.FindDatabase((clients, _) => DatabaseLookup.OfContext(clients, typeof(TContext)));
        return builder.Register(configure ?? (_ => { }));
    }

    /// <summary>
    /// Uses the database and the table that the options describe. If <paramref name="configure"/> does not assign
    /// <see cref="PostgresOptions.ConnectionString"/>, the application's database is used.
    /// </summary>
    public static LeaderElectionBuilder UsePostgres(this LeaderElectionBuilder builder, Action<PostgresOptions> configure)
    {
        builder.FindDatabase(DatabaseLookup.Only);
        return builder.Register(configure);
    }

    /// <summary>
    /// Uses the database and the table that a section of a configuration describes. The keys are the properties of
    /// <see cref="PostgresOptions"/>. Write durations as 30s or 5m. The host does not start if the section does not
    /// exist, a key is unknown or a value cannot be read. New connections use the credentials that the configuration
    /// has at that time.
    /// </summary>
    public static LeaderElectionBuilder UsePostgres(this LeaderElectionBuilder builder, IConfiguration configuration) =>
        builder.Register(builder.Read<PostgresOptions>(configuration));

    /// <summary>Uses the database of this data source, with its credentials and its TLS settings.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="dataSource">The application's data source. The election never disposes of it.</param>
    /// <param name="configure">Sets further options, except <see cref="PostgresOptions.ConnectionString"/>.</param>
    public static LeaderElectionBuilder UsePostgres(
        this LeaderElectionBuilder builder, NpgsqlDataSource dataSource, Action<PostgresOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return builder.UsePostgres(_ => dataSource, configure);
    }

    /// <summary>Uses the database of the data source that a function returns, for example a keyed service.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="dataSourceFactory">Called once, with the host's services. The election never disposes of the result.</param>
    /// <param name="configure">Sets further options, except <see cref="PostgresOptions.ConnectionString"/>.</param>
    public static LeaderElectionBuilder UsePostgres(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, NpgsqlDataSource> dataSourceFactory,
        Action<PostgresOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(dataSourceFactory);
        string name = builder.Name;
        builder.Services.AddKeyedSingleton(name, (services, _) => new UnownedDataSource(dataSourceFactory(services)));
        builder.Services.AddOptions<PostgresOptions>(name).Configure<IServiceProvider>(
            (postgres, services) => postgres.DataSource = services.GetRequiredKeyedService<UnownedDataSource>(name).Value);
        return builder.Register(configure ?? (_ => { }));
    }

    private static LeaderElectionBuilder Register(this LeaderElectionBuilder builder, Action<PostgresOptions> configure)
    {
        builder.FindDatabase(DatabaseLookup.Named);
        builder.Services.Configure<PostgresOptions>(builder.Name, postgres => postgres.CreateTable &= builder.CreatesTables);
        return builder.Use(configure, (_, context, postgres) => postgres.Connect(context));
    }

    private static void FindDatabase(this LeaderElectionBuilder builder, Func<ApplicationClients, PostgresOptions, DbDataSource?> find) =>
        builder.Services.AddOptions<PostgresOptions>(builder.Name).PostConfigure<IServiceProvider>((postgres, services) =>
            postgres.DataSource ??= ApplicationClients.Find(services, builder.Name, clients => find(clients, postgres)));

    /// <summary>Keeps the container from disposing of the data source.</summary>
    private sealed record UnownedDataSource(NpgsqlDataSource Value);
}
