using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using MySqlConnector;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Guards of a user with few rights, on a server with a binary log. Each test has a database of its own.</summary>
public abstract class GuardRightsTests<TDatabase>(TDatabase database) : IClassFixture<TDatabase>
    where TDatabase : Database
{
    private const string Distrust = "SET GLOBAL log_bin_trust_function_creators = OFF";
    private const string Trust = "SET GLOBAL log_bin_trust_function_creators = ON";

    /// <summary>The database and its user. A statement has <c>{0}</c> in its place.</summary>
    private readonly string _name = $"r{Guid.NewGuid():N}"[..20];

    [SkippableTheory]
    [InlineData(Distrust, "log_bin_trust_function_creators = ON", Trust)]
    [InlineData(Distrust, "SUPER", "GRANT SUPER ON *.* TO {0}")]
    [InlineData("REVOKE TRIGGER ON {0}.* FROM {0}", "TRIGGER on `report`", "GRANT TRIGGER ON {0}.* TO {0}")]
    [InlineData("REVOKE INSERT ON {0}.* FROM {0}", "INSERT on tenure_fence", "GRANT INSERT ON {0}.* TO {0}")]
    public async Task EnsureCreated_creates_nothing_until_its_advice_is_followed(string loss, string advice, string remedy)
    {
        await using Archive archive = await OpenAsync(Archive.Guarded, loss);

        (await Should.ThrowAsync<FenceException>(archive.Database.EnsureCreatedAsync())).Message.ShouldContain(advice);
        Should.Throw<FenceException>(() => archive.Database.EnsureCreated()).Problem.ShouldBe(FenceProblem.Denied);

        (await ListTablesAsync()).ShouldBeEmpty();
        await AdministerAsync(remedy);
        await archive.Database.EnsureCreatedAsync();
        await ShouldBeGuardedAsync(archive);
    }

    [SkippableFact]
    public async Task Pending_migrations_stop_before_the_one_with_a_guard_and_continue_with_a_role()
    {
        await using Archive archive = await OpenAsync(Archive.Guarded, Distrust);

        await Should.ThrowAsync<FenceException>(archive.Database.MigrateAsync(Archive.Id(Archive.Rebuilt)));

        await ShouldBeAtAsync(archive, Archive.Plain);
        await AdministerAsync("CREATE ROLE {0}_role; GRANT SUPER ON *.* TO {0}_role; GRANT {0}_role TO {0}");
        await AdministerAsync($"SET DEFAULT ROLE {{0}}_role {(database is MySqlDatabase ? "TO" : "FOR")} {{0}}");
        await archive.Database.MigrateAsync(Archive.Id(Archive.Rebuilt));
        await ShouldBeGuardedAsync(archive);
    }

    [SkippableTheory]
    [InlineData(Archive.Rebuilt, Archive.Renamed)]
    [InlineData(Archive.Extended, Archive.Unguarded)]
    public async Task A_migration_that_may_not_change_or_drop_a_guard_does_not_begin(int from, int to)
    {
        await using Archive archive = await OpenAsync(Archive.Plain, Trust);
        await archive.Database.MigrateAsync(Archive.Id(from));
        await AdministerAsync("REVOKE TRIGGER ON {0}.* FROM {0}");

        (await Should.ThrowAsync<FenceException>(archive.Database.MigrateAsync(Archive.Id(to)))).Message.ShouldContain("TRIGGER");

        await ShouldBeAtAsync(archive, from);
    }

    [SkippableFact]
    public async Task A_migration_needs_only_the_rights_that_its_server_asks_for()
    {
        await using Archive archive = await OpenAsync(Archive.Plain, Trust);
        await archive.Database.MigrateAsync(Archive.Id(Archive.Renamed));
        await AdministerAsync($"{Distrust}; REVOKE TRIGGER ON {{0}}.* FROM {{0}}; GRANT TRIGGER ON {{0}}.summary TO {{0}}");

        await archive.Database.MigrateAsync(Archive.Id(Archive.Extended));
        Exception? refusal = await Record.ExceptionAsync(() => archive.Database.MigrateAsync(Archive.Id(Archive.Unguarded)));

        (refusal is FenceException).ShouldBe(database is not MySqlDatabase, $"{refusal}");
        await ShouldBeAtAsync(archive, refusal is null ? Archive.Unguarded : Archive.Extended);
    }

    [SkippableTheory]
    [InlineData(Distrust, "SUPER")]
    [InlineData("REVOKE TRIGGER ON {0}.* FROM {0}", "TRIGGER command denied")]
    public async Task A_script_stops_before_its_first_change(string loss, string error)
    {
        await using Archive archive = await OpenAsync(Archive.Guarded, loss);
        string script = archive.Database.GenerateCreateScript();

        (await RunInClientAsync(script)).ErrorText.ShouldContain(error);

        await AdministerAsync($"{Trust}; GRANT TRIGGER ON {{0}}.* TO {{0}}");
        (await RunInClientAsync(script)).ShouldSucceed();
        await ShouldBeGuardedAsync(archive);
        (await ListTablesAsync()).ShouldNotContain("tenure_guard_check");
    }

    [SkippableFact]
    public async Task A_migration_that_has_failed_at_its_guard_is_finished_as_the_manual_says()
    {
        await using Archive archive = await OpenAsync(Archive.Plain, Distrust);
        await archive.Database.MigrateAsync(Archive.Id(Archive.Plain));
        string script = archive.GetService<IMigrator>().GenerateScript(Archive.Id(Archive.Plain), Archive.Id(Archive.Guarded));
        string withoutCheck = script.Split("DROP TABLE tenure_guard_check;")[1];
        (await RunInClientAsync(withoutCheck)).ErrorText.ShouldContain("SUPER");

        await AdministerAsync(Trust);
        (await RunInClientAsync(script[script.IndexOf("DELIMITER //", StringComparison.Ordinal)..])).ShouldSucceed();

        await ShouldBeAtAsync(archive, Archive.Guarded);
        await archive.Database.MigrateAsync(Archive.Id(Archive.Rebuilt));
        await ShouldBeGuardedAsync(archive);
    }

    [SkippableFact]
    public async Task The_check_finds_a_dropped_creator_if_its_user_may_list_the_accounts()
    {
        await using Archive archive = await OpenAsync(Archive.Guarded, "CREATE USER {0}_app; GRANT ALL ON {0}.* TO {0}_app");
        await archive.Database.EnsureCreatedAsync();
        (await CheckAsync("root"), await CheckAsync($"{_name}_app")).ShouldBe((null, null));

        await AdministerAsync("DROP USER {0}");

        (await CheckAsync("root")).ShouldNotBeNull().ShouldMatch("no longer exists.*CreateGuardsAsync");
        await using Archive repairing = new(options => Configure(options, $"Database={_name};User ID=root;Password="), Archive.Guarded);
        await repairing.Database.CreateGuardsAsync();
        (await CheckAsync("root")).ShouldBeNull();
        await ShouldBeGuardedAsync(repairing);

        async Task<string?> CheckAsync(string user)
        {
            await using MySqlConnection connection = await ConnectAsync(user, _name);
            return (await DatabaseGuards.Find(archive)!.CompareAsync(connection, null, needsTables: true, default)).Problem;
        }
    }

    [SkippableTheory]
    [InlineData("DROP USER {0}")]
    [InlineData("REVOKE TRIGGER ON app.* FROM {0}")]
    public async Task The_first_write_of_the_leader_reports_a_lost_creator(string loss)
    {
        await using Leader leader = await Leader.StartAsync(database);
        await AdministerAsync($"{Trust}; CREATE USER {{0}}; GRANT ALL ON app.* TO {{0}}");
        await using (MySqlConnection creator = await ConnectAsync(_name, "app"))
            await creator.ExecuteAsync(new SqlFence(leader.Election).GuardScript(SqlDialect.MySql, "orders"));
        await AdministerAsync(loss);

        Exception? failure = await Record.ExceptionAsync(() => leader.InWorkAsync(shop => shop.AddOrderAsync("new")));
        await AdministerAsync(SqlFence.DropGuardScript(SqlDialect.MySql, "app.orders"));

        failure.ShouldNotBeNull();
        leader.Problems.ShouldMatch($"write_failing: .*{_name}.*create the guards again");
    }

    private static async Task ShouldBeGuardedAsync(Archive archive) =>
        (await Should.ThrowAsync<DbException>(archive.Database.ExecuteSqlRawAsync("DELETE FROM report")))
            .Message.ShouldContain("'archive'");

    /// <summary>Each migration also changes the seeded row.</summary>
    private static async Task ShouldBeAtAsync(Archive archive, int version)
    {
        (await archive.Database.GetAppliedMigrationsAsync()).Last().ShouldBe(Archive.Id(version));
        (await archive.Database.GetDbConnection().QueryAsync<string>($"SELECT tenant FROM {Archive.TableIn(version)}"))
            .ShouldBe([$"v{version}"]);
    }

    private async Task<Archive> OpenAsync(int version, string change)
    {
        await database.ResetAsync();
        await AdministerAsync($"{Trust}; CREATE DATABASE {{0}}; CREATE USER {{0}}; GRANT ALL ON {{0}}.* TO {{0}}; {change}");
        return new Archive(options => Configure(options, $"Database={_name};User ID={_name};Password="), version);
    }

    private void Configure(DbContextOptionsBuilder options, string settings)
    {
        database.Configure(options);
        string text = $"{RelationalOptionsExtension.Extract(options.Options).ConnectionString};Pooling=false;{settings}";
        if (database is MySqlDatabase) options.UseMySQL(text);
        else options.UseMySql(text, new MariaDbServerVersion("10.11"));
    }

    private async Task<MySqlConnection> ConnectAsync(string user, string schema)
    {
        MySqlConnection connection = new($"{database.MySql.ConnectionString};Pooling=false;Database={schema};User ID={user};Password=");
        await connection.OpenAsync();
        return connection;
    }

    private async Task AdministerAsync(string statement)
    {
        await using MySqlConnection admin = await ConnectAsync("root", "app");
        await admin.ExecuteAsync(statement.Replace("{0}", _name, StringComparison.Ordinal));
    }

    private async Task<IEnumerable<string>> ListTablesAsync()
    {
        await using MySqlConnection admin = await ConnectAsync("root", _name);
        return await admin.QueryAsync<string>("SHOW TABLES");
    }

    private async Task<CommandOutput> RunInClientAsync(string script)
    {
        using TempFolder folder = new();
        await File.WriteAllTextAsync(folder["script.sql"], script);
        return await Command.RunAsync(
            "sh", ["-c", $"{database.MySql.Client} -u {_name} {_name} < script.sql"], workingDirectory: folder.FullName);
    }
}

[Trait("Category", "All")]
public sealed class MariaDbGuardRightsTests(LoggingMariaDatabase database) : GuardRightsTests<LoggingMariaDatabase>(database);

[Trait("Category", "All")]
public sealed class MySqlGuardRightsTests(MySqlDatabase database) : GuardRightsTests<MySqlDatabase>(database);

/// <summary>MariaDB with a binary log, which MySQL has by default.</summary>
public sealed class LoggingMariaDatabase : MariaDatabase
{
    protected override async Task<IDatabaseServer?> StartServerAsync()
    {
        MySqlServer server = await MySqlServer.StartMariaDbAsync();
        await server.KillAsync();
        await server.ServeAsync(["--log-bin", "--skip-name-resolve"]);
        return server;
    }
}
