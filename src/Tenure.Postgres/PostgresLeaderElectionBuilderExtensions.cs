using Microsoft.Extensions.Configuration;
using Npgsql;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts elections on PostgreSQL.</summary>
public static class PostgresLeaderElectionBuilderExtensions
{
    /// <summary>
    /// Uses the database of the <see cref="NpgsqlDataSource"/> in the container, as <c>AddNpgsqlDataSource</c> registers
    /// it. The host does not start if there is none.
    /// </summary>
    public static LeaderElectionBuilder UsePostgres(this LeaderElectionBuilder builder) => builder.UsePostgres((PostgresOptions _) => { });

    /// <summary>Uses the database in this Npgsql connection string.</summary>
    public static LeaderElectionBuilder UsePostgres(this LeaderElectionBuilder builder, string connectionString) =>
        builder.Register(postgres => postgres.ConnectionString = connectionString);

    /// <summary>
    /// Uses the database and the table that the options describe. If <paramref name="configure"/> does not assign
    /// <see cref="PostgresOptions.ConnectionString"/>, the <see cref="NpgsqlDataSource"/> in the container is used.
    /// </summary>
    public static LeaderElectionBuilder UsePostgres(this LeaderElectionBuilder builder, Action<PostgresOptions> configure)
    {
        builder.Services.AddOptions<PostgresOptions>(builder.Name).PostConfigure<IServiceProvider>((postgres, services) =>
        {
            if (!postgres.HasConnectionString) postgres.DataSource ??= services.GetService<NpgsqlDataSource>();
        });
        return builder.Register(configure);
    }

    /// <summary>
    /// Uses the database and the table that a section of a configuration describes. The keys are the properties of
    /// <see cref="PostgresOptions"/>. Write durations as 00:00:30. The host does not start if the section does not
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

    private static LeaderElectionBuilder Register(this LeaderElectionBuilder builder, Action<PostgresOptions> configure) =>
        builder.Use(configure, (_, context, postgres) => postgres.Connect(context));

    /// <summary>Keeps the container from disposing of the data source.</summary>
    private sealed record UnownedDataSource(NpgsqlDataSource Value);
}
