using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using MySqlConnector;
using Npgsql;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>A database server, and all that differs between the engines.</summary>
internal abstract class Server : IAsyncDisposable
{
    public abstract SqlDialect Dialect { get; }

    /// <summary>The SQL type of a generated primary key.</summary>
    public abstract string KeyType { get; }

    public virtual bool HasReturning => true;

    /// <summary>PgBouncer cannot pass a search path on, and the other engines have no schemas within a database.</summary>
    public static Place[] PlacesOf(Engine engine) =>
        engine == Engine.Postgres ? Enum.GetValues<Place>() : [Place.Main, Place.TenantDatabase];

    public static async Task<Server> StartAsync(Engine engine)
    {
        if (engine == Engine.Sqlite) return new Sqlite();
        if (engine == Engine.MariaDb) return new MySqlFamily(await MySqlServer.StartMariaDbAsync(), new MariaDbServerVersion("10.11"));
        if (engine == Engine.PgBouncer) Installed.Program("pgbouncer", "pgbouncer");
        PostgresServer server = await PostgresServer.StartAsync(new() { ["max_connections"] = "300" });
        return new Postgres(server, engine == Engine.PgBouncer ? await Pooler.StartAsync(server, sessions: 5, servesAll: true) : null);
    }

    public static async Task<Server> StartMySqlAsync() =>
        new MySqlFamily(await MySqlServer.StartMySqlAsync(), new MySqlServerVersion("8.4"));

    /// <summary>Changes a setting of the whole server, which takes an administrator.</summary>
    public virtual Task SetGlobalAsync(string assignment) => throw new NotSupportedException();

    public abstract Relay? StartRelay();

    public abstract Task CreateAsync(string lane, Place place);

    public abstract Endpoint Connect(string lane, Place place, Relay? relay);

    public DbConnection NewConnection(string connectionString) => Dialect switch
    {
        SqlDialect.PostgreSql => new NpgsqlConnection(connectionString),
        SqlDialect.MySql => new MySqlConnection(connectionString),
        _ => new SqliteConnection(connectionString),
    };

    /// <summary>The target is a connection string, a data source or a connection.</summary>
    public abstract void Configure(DbContextOptionsBuilder options, object target, bool retries);

    public abstract ValueTask DisposeAsync();

    private static string DatabaseOf(string lane, Place place) => place == Place.TenantDatabase ? $"{lane}_tenant" : lane;

    private sealed class Postgres(PostgresServer server, Pooler? pooler) : Server
    {
        private readonly int _port = new NpgsqlConnectionStringBuilder(pooler?.ConnectionString ?? server.ConnectionString).Port;

        public override SqlDialect Dialect => SqlDialect.PostgreSql;

        public override string KeyType => "serial";

        /// <summary>The messages Parse and Query.</summary>
        public override Relay StartRelay() => new(_port, request => request.Span is [(byte)'P' or (byte)'Q', ..]);

        public override async Task CreateAsync(string lane, Place place)
        {
            bool isSchema = place == Place.TenantSchema;
            await using NpgsqlConnection admin = new($"{server.ConnectionString};Pooling=false;Database={(isSchema ? lane : "postgres")}");
            await admin.ExecuteAsync(isSchema ? "CREATE SCHEMA tenant" : $"CREATE DATABASE {DatabaseOf(lane, place)} STRATEGY FILE_COPY");
        }

        public override Endpoint Connect(string lane, Place place, Relay? relay)
        {
            string text = $"{server.ConnectionString};Port={relay?.Port ?? _port};Database={DatabaseOf(lane, place)};Timeout=60;"
                + "SSL Mode=Disable;GSS Encryption Mode=Disable;Server Compatibility Mode=NoTypeLoading;"
                + $"No Reset On Close={pooler is not null};{(place == Place.TenantSchema ? "Search Path=tenant" : "")}";
            NpgsqlDataSource source = NpgsqlDataSource.Create(text);
            return new(text, source, () =>
            {
                source.Clear();
                NpgsqlConnection.ClearPool(new(text));
            });
        }

        public override void Configure(DbContextOptionsBuilder options, object target, bool retries)
        {
            _ = target switch
            {
                DbDataSource source => options.UseNpgsql(source),
                DbConnection connection => options.UseNpgsql(connection),
                _ => options.UseNpgsql((string)target),
            };
            if (retries) options.UseNpgsql(provider => provider.EnableRetryOnFailure(2, TimeSpan.Zero, null));
        }

        public override async ValueTask DisposeAsync()
        {
            if (pooler is not null) await pooler.DisposeAsync();
            await server.DisposeAsync();
        }
    }

    private sealed class MySqlFamily(MySqlServer server, ServerVersion version) : Server
    {
        public override SqlDialect Dialect => SqlDialect.MySql;

        public override string KeyType => "integer AUTO_INCREMENT";

        public override bool HasReturning => version is MariaDbServerVersion;

        public override async Task SetGlobalAsync(string assignment)
        {
            await using MySqlConnection admin = new($"{server.AdminConnectionString};Pooling=false");
            await admin.ExecuteAsync($"SET GLOBAL {assignment}");
        }

        /// <summary>COM_QUERY, except the one with which the driver begins a session.</summary>
        public override Relay StartRelay() =>
            new(server.Port, request => request.Span is [_, _, _, 0, 3, .. var sql] && !sql.StartsWith("SET NAMES"u8));

        public override async Task CreateAsync(string lane, Place place)
        {
            await using MySqlConnection admin = new($"{server.AdminConnectionString};Pooling=false");
            await admin.ExecuteAsync($"CREATE DATABASE {DatabaseOf(lane, place)}; GRANT ALL ON {DatabaseOf(lane, place)}.* TO app");
        }

        public override Endpoint Connect(string lane, Place place, Relay? relay)
        {
            string text = $"{server.ConnectionString};Port={relay?.Port ?? server.Port};Database={DatabaseOf(lane, place)};"
                + "Connection Timeout=60;Allow User Variables=true;Use Affected Rows=false;Allow Load Local Infile=true";
            return new(text, new MySqlDataSource(text));
        }

        public override void Configure(DbContextOptionsBuilder options, object target, bool retries)
        {
            _ = target switch
            {
                DbDataSource source => options.UseMySql(source.CreateConnection(), version),
                DbConnection connection => options.UseMySql(connection, version),
                _ => options.UseMySql((string)target, version),
            };
            if (retries) options.UseMySql(version, provider => provider.EnableRetryOnFailure(2, TimeSpan.Zero, null));
        }

        public override ValueTask DisposeAsync() => server.DisposeAsync();
    }

    private sealed class Sqlite : Server
    {
        private readonly TempFolder _folder = new(inMemory: true);

        public override SqlDialect Dialect => SqlDialect.Sqlite;

        public override string KeyType => "integer";

        public override Relay? StartRelay() => null;

        public override async Task CreateAsync(string lane, Place place)
        {
            await using SqliteConnection connection = new(ConnectionString(lane, place));
            await connection.ExecuteAsync("PRAGMA journal_mode = WAL");
        }

        public override Endpoint Connect(string lane, Place place, Relay? relay) =>
            new(ConnectionString(lane, place), SqliteFactory.Instance.CreateDataSource(ConnectionString(lane, place)));

        public override void Configure(DbContextOptionsBuilder options, object target, bool retries)
        {
            _ = target switch
            {
                DbDataSource source => options.UseSqlite(source.CreateConnection(), contextOwnsConnection: true),
                DbConnection connection => options.UseSqlite(connection),
                _ => options.UseSqlite((string)target),
            };
            if (retries) options.UseSqlite(provider => provider.ExecutionStrategy(dependencies => new RetryIOErrors(dependencies)));
        }

        public override async ValueTask DisposeAsync() => _folder.Dispose();

        private string ConnectionString(string lane, Place place) => $"Data Source={_folder[DatabaseOf(lane, place)]}";
    }
}

/// <summary>The way to one place. Only a driver that does not test its pooled connections needs to clear them.</summary>
internal sealed record Endpoint(string ConnectionString, DbDataSource Source, Action? ClearPools = null);
