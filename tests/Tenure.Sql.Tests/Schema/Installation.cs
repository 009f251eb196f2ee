using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

/// <summary>An empty database with an administrator, and a user for the service who has no privileges yet.</summary>
internal sealed class Installation : IAsyncDisposable
{
    private readonly TempFolder _folder = new(inMemory: true);
    private readonly string _name = $"d{Guid.NewGuid():n}"[..12];
    private readonly SqlDialect _dialect;
    private string _port = "";

    private Installation(SqlDialect dialect) => _dialect = dialect;

    public string User { get; private set; } = "";

    public string ServiceConnectionString { get; private set; } = "";

    public DbDataSource Service { get; private set; } = null!;

    public DbDataSource Admin { get; private set; } = null!;

    /// <summary>The database's name for <c>tenure fence sql</c> and <c>--backend</c>.</summary>
    public string Kind => SqlProviders.Of(_dialect).CommandLineNames[^1];

    /// <summary>Lets psql connect as the administrator.</summary>
    public Dictionary<string, string> Variables =>
        new() { ["PGHOST"] = "127.0.0.1", ["PGPORT"] = _port, ["PGUSER"] = "postgres", ["PGDATABASE"] = _name };

    /// <param name="server">The server for the new database.</param>
    /// <param name="user">The service's user, whose name must be new on this server.</param>
    public static async Task<Installation> CreateAsync(Database server, string? user = null)
    {
        Installation created = new(server.Dialect);
        await created.SetUpAsync(server, user ?? created._name);
        return created;
    }

    /// <summary>Pipes the output of <c>tenure fence sql --all</c> into the database's client.</summary>
    public async Task<CommandOutput> ApplyCommandAsync(params string[] arguments)
    {
        CommandOutput printed = await TenureCommand.RunAsync(["fence", "sql", Kind, "--all", .. arguments]);
        printed.ShouldSucceed();
        return await RunInClientAsync(printed.Text);
    }

    public Task<CommandOutput> RunInClientAsync(string script) => _dialect switch
    {
        SqlDialect.PostgreSql => Command.RunAsync("psql", ["-X", "-v", "ON_ERROR_STOP=1"], script, Variables),
        SqlDialect.MySql =>
            Command.RunAsync("mariadb", ["--no-defaults", "-h", "127.0.0.1", "-P", _port, "-u", "root", _name], script),
        _ => Command.RunAsync(Installed.Program("sqlite3", "sqlite3"), ["-bail", _folder["app.db"]], script),
    };

    public async Task ExecuteAsync(string statement)
    {
        await using DbCommand command = Admin.CreateCommand(statement);
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>Returns each row as one text, in sorted order.</summary>
    public async Task<string[]> ReadAsync(string query)
    {
        await using DbConnection connection = await Admin.OpenConnectionAsync();
        IEnumerable<IDictionary<string, object>> rows = (await connection.QueryAsync(query)).Cast<IDictionary<string, object>>();
        return [.. rows.Select(row => string.Join(' ', row.Values.Select(Text))).Order(StringComparer.Ordinal)];

        static object Text(object value) => value is byte[] bytes ? Convert.ToHexString(bytes) : value;
    }

    public async ValueTask DisposeAsync()
    {
        await Service.DisposeAsync();
        await Admin.DisposeAsync();
        _folder.Dispose();
    }

    private async Task SetUpAsync(Database server, string user)
    {
        User = user;
        DbConnectionStringBuilder settings = new() { ConnectionString = await server.ConnectionStringAsync() };
        // The fixture's second is too short for a service whose jobs write at the same time on a busy machine.
        if (_dialect == SqlDialect.Sqlite) (settings["Data Source"], settings["Default Timeout"]) = (_folder["app.db"], 30);
        else await CreateOnServerAsync(settings);
        Admin = Database.Source(_dialect, settings.ConnectionString);

        if (_dialect == SqlDialect.PostgreSql) settings["Username"] = user;
        if (_dialect == SqlDialect.MySql) (settings["User ID"], settings["Password"]) = (user, "service");
        ServiceConnectionString = settings.ConnectionString;
        Service = Database.Source(_dialect, ServiceConnectionString);
    }

    private async Task CreateOnServerAsync(DbConnectionStringBuilder settings)
    {
        _port = (string)settings["Port"];
        if (_dialect == SqlDialect.MySql) (settings["User ID"], settings["Password"]) = ("root", "");
        await using DbDataSource server = Database.Source(_dialect, settings.ConnectionString);
        await using DbConnection connection = await server.OpenConnectionAsync();
        await connection.ExecuteAsync($"CREATE DATABASE {_name}");
        await connection.ExecuteAsync(_dialect == SqlDialect.MySql
            ? $"CREATE USER `{User.Replace("`", "``")}` IDENTIFIED BY 'service'"
            : $"CREATE ROLE \"{User.Replace("\"", "\"\"")}\" LOGIN; REVOKE ALL ON DATABASE {_name} FROM PUBLIC; "
                + $"GRANT CONNECT ON DATABASE {_name} TO PUBLIC");
        settings["Database"] = _name;
    }
}
