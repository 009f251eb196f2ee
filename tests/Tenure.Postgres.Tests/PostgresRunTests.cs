namespace Tenure.Postgres.Tests;

[Trait("Category", "All")]
public sealed class PostgresRunTests(SharedPostgres shared) : MixedVersionSuite, IClassFixture<SharedPostgres>
{
    protected override async Task<string[]> PlaceAsync() => ["--connection", (await shared.Server).ConnectionString];

    [SkippableFact]
    public async Task A_password_is_read_from_the_environment_as_PostgreSQLs_own_programs_do()
    {
        PostgresServer server = await GuardedAsync();

        (await RunAsync(new()
        {
            ["TENURE_POSTGRES"] = $"Host=127.0.0.1;Port={server.Port};Database=postgres;Username={PostgresServer.Guarded}",
            ["PGPASSWORD"] = "secret",
            ["PGDATABASE"] = "nowhere", // The connection string is one place, whatever else is set.
        })).Text.ShouldBe("led");
    }

    [SkippableFact]
    public async Task Where_nothing_else_is_said_the_variables_of_psql_lead_there()
    {
        PostgresServer server = await GuardedAsync();
        Dictionary<string, string> psql = new()
        {
            ["PGHOST"] = "127.0.0.1",
            ["PGPORT"] = $"{server.Port}",
            ["PGDATABASE"] = "postgres",
            ["PGUSER"] = PostgresServer.Guarded,
            ["PGPASSWORD"] = "secret",
            ["PGSSLMODE"] = "disable",
        };

        await ShouldLeadAsync(psql);
        await RefusedAsync(new(psql) { ["PGSSLMODE"] = "verify-full" }, "SSL");
    }

    [SkippableFact]
    public async Task The_users_root_certificates_are_followed_with_sslmode_require_as_psql_does()
    {
        using TestAuthority authority = new("trusted"), another = new("another");
        using TempFolder home = new();
        await using PostgresServer server = await PostgresServer.StartAsync();
        await server.SecureAsync(authority.Issue("postgres"));
        Dictionary<string, string> psql = new()
        {
            ["HOME"] = home.FullName,
            ["PGHOST"] = "127.0.0.1",
            ["PGPORT"] = $"{server.Port}",
            ["PGDATABASE"] = "postgres",
            ["PGUSER"] = "postgres",
            ["PGSSLMODE"] = "require",
        };
        await ShouldLeadAsync(psql);

        Directory.CreateDirectory(home[".postgresql"]);
        await File.WriteAllTextAsync(home[".postgresql/root.crt"], another.Pem);
        await RefusedAsync(psql, "certificate");

        await File.WriteAllTextAsync(home[".postgresql/root.crt"], authority.Pem);
        await ShouldLeadAsync(psql);
    }

    [SkippableFact]
    public async Task A_script_changes_a_guarded_table_as_the_manual_says()
    {
        PostgresServer server = await shared.Server;
        await server.AskAsync("CREATE TABLE report (day int)");
        using TempFolder folder = new();
        await File.WriteAllTextAsync(folder["report.sql"], "INSERT INTO report VALUES (1)");
        await File.WriteAllTextAsync(folder["tenure"], $"#!/bin/sh\nexec {TenureCommand.Program} {TenureCommand.File} \"$@\"\n");
        Dictionary<string, string> psql = new()
        {
            ["PGHOST"] = "127.0.0.1",
            ["PGPORT"] = $"{server.Port}",
            ["PGDATABASE"] = "postgres",
            ["PGUSER"] = "postgres",
        };
        Task<CommandOutput> TypeAsync(string script) =>
            Command.RunAsync("sh", ["-ec", $"cd {folder.FullName}; chmod +x tenure; PATH=$PWD:$PATH; {script}"], environment: psql);
        IReadOnlyList<string> scripts = new ManualPage("docs/fences/guards.md").Blocks("sh");
        string run = new ManualPage("docs/reference/fences.md").Blocks("sh").Single(script => script.Contains("tenure run"));

        (await TypeAsync(scripts.Single(script => script.Contains("--guard report")))).ErrorText.ShouldNotContain("ERROR");
        CommandOutput unraised = await TypeAsync(run.Replace("--fence-table tenure_fence", ""));
        CommandOutput raised = await TypeAsync(run);

        unraised.ExitCode.ShouldNotBe(0);
        unraised.ErrorText.ShouldContain("Nobody has raised the fence yet.");
        raised.ExitCode.ShouldBe(0, raised.ErrorText);
        (await server.AskAsync("SELECT count(*) FROM report")).ShouldBe(1L);
    }

    [SkippableFact]
    public async Task The_schema_and_the_table_can_be_chosen()
    {
        PostgresServer server = await shared.Server;
        await server.AskAsync("CREATE SCHEMA jobs");

        CommandOutput run = await TenureCommand.RunAsync(
            "run", "job", "--connection", server.ConnectionString, "--schema", "jobs", "--table", "Leaders", "--", "true");

        run.ExitCode.ShouldBe(0, run.ErrorText);
        (await server.AskAsync("SELECT election FROM jobs.\"Leaders\"")).ShouldBe("job");
    }

    [SkippableFact]
    public async Task A_command_that_asks_once_waits_for_a_slow_connection_and_a_slow_response()
    {
        PostgresServer server = await shared.Server;
        await server.AskAsync("""
            CREATE VIEW slow AS SELECT 'job' AS election, 7::bigint AS token, 'a' AS holder, NULL::uuid AS lease_id, 'infinity'::timestamptz AS expires
            FROM pg_sleep(1.2)
            """);

        CommandOutput leader = await TenureCommand.RunAsync(
            "leader", "job", "--connection", $"{server.ConnectionString};Options=-c post_auth_delay=1", "--table", "slow");

        leader.Text.ShouldBe("'a' leads 'job' with token 7", leader.ErrorText);
    }

    [Theory]
    [InlineData("PGSERVICE", "shop", "PGSERVICE is set, but it is not supported here")]
    [InlineData("PGHOSTADDR", "127.0.0.1", "PGHOSTADDR is set, but it is not supported here")]
    [InlineData("PGSSLCRL", "/etc/crl", "PGSSLCRL is set, but it is not supported here")]
    [InlineData("PGSSLMODE", "verify", "PGSSLMODE 'verify': it must be one of disable, allow, prefer, require, verify-ca, verify-full")]
    [InlineData("PGPORT", "many", "PGPORT 'many': it must be one port from 1 to 65535")]
    public async Task A_variable_that_cannot_be_followed_is_refused_by_its_name(string name, string value, string rule) =>
        (await RefusedAsync(new() { ["PGHOST"] = "127.0.0.1", [name] = value }, rule)).ExitCode.ShouldBe(2);

    private static async Task<CommandOutput> RefusedAsync(Dictionary<string, string> environment, string rule)
    {
        CommandOutput run = await RunAsync(environment);
        run.ErrorText.ShouldContain(rule);
        return run;
    }

    private static async Task ShouldLeadAsync(Dictionary<string, string> environment)
    {
        CommandOutput run = await RunAsync(environment);
        run.Text.ShouldBe("led", run.ErrorText);
    }

    private static Task<CommandOutput> RunAsync(Dictionary<string, string> environment) => Command.RunAsync(
        TenureCommand.Program,
        [TenureCommand.File, "run", "nightly", "--backend", "postgres", "--", "echo", "led"],
        environment: environment);

    private async Task<PostgresServer> GuardedAsync()
    {
        PostgresServer server = await shared.Server;
        await server.AskAsync($"DO $$ BEGIN CREATE ROLE {PostgresServer.Guarded} LOGIN SUPERUSER PASSWORD 'secret'; "
            + "EXCEPTION WHEN duplicate_object THEN NULL; END $$");
        return server;
    }
}
