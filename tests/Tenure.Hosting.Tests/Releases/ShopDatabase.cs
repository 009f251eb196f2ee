using System.Data.Common;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Data.Sqlite;
using MySqlConnector;

namespace Tenure.Hosting.Tests;

/// <summary>The database of a <see cref="ShopService"/> or an <see cref="OfficeService"/>, as another program sees it.</summary>
/// <param name="server">Null for SQLite.</param>
/// <param name="copyName">The name of a further database on a server that belongs to another object.</param>
internal sealed class ShopDatabase(IDatabaseServer? server, string? copyName = null) : IAsyncDisposable
{
    private readonly TempFolder _folder = new(inMemory: true);

    public static string[] Kinds => ["postgres", "mysql", "sqlite"];

    public bool IsPostgres => server is PostgresServer;

    public string ConnectionString => server is null ? SqliteFile : $"{server.ConnectionString};Database={Name}";

    private string Name => copyName ?? (IsPostgres ? "postgres" : "app");

    private string SqliteFile => $"Data Source={_folder["shop.db"]};Pooling=false";

    /// <summary>The second file that <c>AddTenure</c> has on SQLite.</summary>
    private string SqliteElections => _folder["shop.tenure.db"];

    /// <summary>The arguments with which the database's own programs find it.</summary>
    private string Place => server switch
    {
        PostgresServer postgres => $"-h 127.0.0.1 -p {postgres.Port} -U postgres -d {Name}",
        MySqlServer maria => $"--no-defaults -h 127.0.0.1 -P {maria.Port} -u root {Name}",
        _ => $"'{_folder["shop.db"]}'",
    };

    public static async Task<ShopDatabase> StartAsync(string kind) => new(kind switch
    {
        "postgres" => await PostgresServer.StartAsync(),
        "mysql" => await MySqlServer.StartMariaDbAsync(),
        "oracle-mysql" => await MySqlServer.StartMySqlAsync(),
        _ => null,
    });

    /// <summary>Each program gets a pool of its own or none, as if it were another process.</summary>
    public Action<DbContextOptionsBuilder> For(string program) => options => _ = server switch
    {
        PostgresServer => options.UseNpgsql($"{ConnectionString};Application Name={program}"),
        MySqlServer mySql => options.UseMySql(
            $"{ConnectionString};Application Name={program}",
            mySql.IsMariaDb ? new MariaDbServerVersion("10.11") : new MySqlServerVersion("8.4")),
        _ => options.UseSqlite(SqliteFile),
    };

    public LeaderElection OpenElection(string name) => server switch
    {
        PostgresServer =>
            PostgresElection.Create(name, new PostgresOptions { ConnectionString = ConnectionString }),
        MySqlServer => SqlElection.Create(name, () => new MySqlConnection(ConnectionString)),
        _ when File.Exists(SqliteElections) =>
            SqlElection.Create(name, () => new SqliteConnection($"Data Source={SqliteElections};Pooling=false")),
        _ => SqlElection.Create(name, () => new SqliteConnection(SqliteFile)),
    };

    /// <summary>Returns the text of an election's record; empty if it does not exist.</summary>
    public async Task<string> ReadRecordAsync(string election, string key)
    {
        using LeaderElection candidate = OpenElection(election);
        VersionedContent? record = await candidate.OpenRecord(key).ReadAsync(CancellationToken.None);
        return record is null ? "" : Encoding.UTF8.GetString(record.Content.Span);
    }

    public async Task ExportAsync(string file)
    {
        await File.WriteAllLinesAsync(file, await RunAsync(server switch
        {
            PostgresServer => $@"pg_dump --no-owner --inserts {Place} | grep -v -e '^--' -e '^\\'",
            MySqlServer => $"mariadb-dump {Place} --compact --hex-blob --routines --single-transaction",
            _ => $"sqlite3 {Place} '.timeout 30000' .dump",
        }));
        if (File.Exists(SqliteElections)) await RunAsync($"sqlite3 '{SqliteElections}' .dump >'{ElectionsBeside(file)}'");
    }

    public async Task ImportAsync(string file)
    {
        await RunAsync(server switch
        {
            PostgresServer => $"psql -X -v ON_ERROR_STOP=1 {Place} <'{file}'",
            MySqlServer => $"mariadb {Place} <'{file}'",
            _ => $"{Installed.Program("sqlite3", "sqlite3")} -bail {Place} <'{file}'",
        });
        if (File.Exists(ElectionsBeside(file))) await RunAsync($"sqlite3 -bail '{SqliteElections}' <'{ElectionsBeside(file)}'");
    }

    /// <summary>Dumps this database with the default options of its own tools, and loads the dump into a new one.</summary>
    /// <param name="name">The new database's name.</param>
    /// <param name="isArchive">Whether to use PostgreSQL's custom format.</param>
    public async Task<ShopDatabase> CopyAsync(string name, bool isArchive = false)
    {
        ShopDatabase copy = new(server, name);
        string dump = $"'{copy._folder["dump"]}'";
        await RunAsync(server switch
        {
            PostgresServer => $"psql -X {Place} -c 'CREATE DATABASE {name}' && " + (isArchive
                ? $"pg_dump -Fc {Place} >{dump} && pg_restore {copy.Place} {dump}"
                : $"pg_dump {Place} >{dump} && psql -X -v ON_ERROR_STOP=1 {copy.Place} <{dump}"),
            MySqlServer mySql => $"{mySql.Dumper} {Name} >{dump} && {Create(mySql, name)} && {mySql.Client} {name} <{dump}",
            _ => $"{Installed.Program("sqlite3", "sqlite3")} {Place} '.timeout 30000' .dump >{dump} && sqlite3 -bail {copy.Place} <{dump}",
        });
        return copy;
    }

    /// <summary>A shell command that creates a database. MySQL loads a dump only if it has not seen the dump's transactions.</summary>
    public static string Create(MySqlServer server, string name) =>
        $"{server.Client} -e \"CREATE DATABASE {name}; GRANT ALL ON {name}.* TO app@'%'"
        + $"{(server.IsMariaDb ? "" : "; RESET BINARY LOGS AND GTIDS")}\"";

    /// <summary>Appends to a tenant's log, with the token of this start.</summary>
    public async Task AppendAsync(TenantStart start, byte[] content)
    {
        await using DbContext context = Open();
        SqlFence fence = SqlFence.ForGroup("tenants");
        FencingToken token = FencingToken.Create($"tenants/{start.Tenant}", start.Token, start.Replica);
        await fence.ExecuteAsync(
            context.Database.GetDbConnection(),
            token,
            (_, transaction, cancellationToken) => fence.AppendLogAsync(transaction, token, content, cancellationToken));
    }

    public async Task<IReadOnlyList<SqlLogEntry>> ReadLogAsync(string tenant)
    {
        await using DbContext context = Open();
        return await SqlFence.ForGroup("tenants").ReadPartitionLogAsync(context.Database.GetDbConnection(), tenant, after: 0, maxCount: 9);
    }

    /// <summary>Returns the token with which a replica leads the election <c>relay</c>.</summary>
    public async Task<long> RelayTokenOfAsync(string replica)
    {
        using LeaderElection relay = OpenElection("relay");
        LeaderInfo leader = await Eventually.HasAsync($"'{replica}' leads", async token =>
            await relay.GetLeaderAsync(token) is { } found && found.CandidateId == replica ? found : null);
        return leader.TokenNumber;
    }

    /// <summary>Leaves what a restore to the time before the first reminder would.</summary>
    public async Task LoseRemindersAsync()
    {
        await using DbContext context = Open();
        await context.Database.ExecuteSqlRawAsync("DELETE FROM tenure_fence_position WHERE scope LIKE 'reminders%'");
    }

    /// <summary>The entries of the record in which replicas report to the dashboard.</summary>
    public async Task<JsonArray> ReplicasAsync() =>
        await ReadRecordAsync("shop", "tenure-replicas") is [_, ..] list ? JsonNode.Parse(list)!["replicas"]!.AsArray() : [];

    public Task<List<Invoice>> InvoicesAsync() => ReadAsync<Invoice>("SELECT * FROM invoices ORDER BY 1");

    public Task<List<TenantStart>> StartsAsync() => ReadAsync<TenantStart>("SELECT * FROM starts ORDER BY 1");

    public async Task<List<Effect>> EffectsAsync(string work) =>
        (await ReadAsync<Effect>("SELECT * FROM effects ORDER BY 1")).FindAll(effect => effect.Work == work);

    public Task HasAllWorkOfAsync(string replica) => Eventually.IsTrueAsync(
        $"'{replica}' has run a tick and all tenants",
        async _ => (await InvoicesAsync()).Any(invoice => invoice.Replica == replica)
            && (await StartsAsync()).Where(start => start.Replica == replica).Select(start => start.Tenant)
                .ToHashSet().SetEquals(ShopService.Tenants));

    /// <summary>No tick has two effects, a tenant's tokens rise, and the guards refuse others.</summary>
    public async Task ShouldBeFencedAsync()
    {
        (await InvoicesAsync()).Select(invoice => invoice.Tick).ShouldBeUnique();
        foreach (IGrouping<string, TenantStart> starts in (await StartsAsync()).GroupBy(start => start.Tenant))
        {
            starts.Select(start => start.Token).ShouldBeInOrder();
            starts.DistinctBy(start => start.Replica).Select(start => start.Token).ShouldBeUnique();
        }

        await using DbContext context = Open();
        foreach (string write in new[] { "DELETE FROM invoices", "DELETE FROM starts" })
        {
            DbException refusal = await Should.ThrowAsync<DbException>(context.Database.ExecuteSqlRawAsync(write));
            refusal.Message.ShouldContain("only");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (server is not null && copyName is null) await server.DisposeAsync();
        _folder.Dispose();
    }

    private static string ElectionsBeside(string dump) => Path.ChangeExtension(dump, "tenure.sql");

    private static async Task<IReadOnlyList<string>> RunAsync(string script)
    {
        CommandOutput output = await Command.RunAsync("sh", ["-c", script]);
        output.ShouldSucceed();
        return output.Lines;
    }

    private async Task<List<T>> ReadAsync<T>(string query)
    {
        await using DbContext context = Open();
        return await context.Database.SqlQueryRaw<T>(query).ToListAsync();
    }

    private DbContext Open()
    {
        DbContextOptionsBuilder options = new();
        For("test")(options);
        return new(options.Options);
    }
}
