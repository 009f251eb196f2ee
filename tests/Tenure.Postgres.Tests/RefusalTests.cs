using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>What is refused, at start or by the database, with the thing and the rule.</summary>
public sealed class RefusalTests(SharedPostgres shared) : ElectionTestBase, IClassFixture<SharedPostgres>
{
    [Theory]
    [InlineData("ConnectionString", null, null, "t", 1000, 1000)]
    [InlineData("ConnectionString", "", null, "t", 1000, 1000)]
    [InlineData("ConnectionString", "Database=app", null, "t", 1000, 1000)]
    [InlineData("ConnectionString", "Host=h;Port=many", null, "t", 1000, 1000)]
    [InlineData("ConnectionString", "Host=h;Nonsense=1", null, "t", 1000, 1000)]
    [InlineData("ListenConnectionString", "Host=h", "Port=1", "t", 1000, 1000)]
    [InlineData("Table", "Host=h", null, "", 1000, 1000)]
    [InlineData("Table", "Host=h", null, "a123456789b123456789c123456789d123456789e123456789f123456789g123", 1000, 1000)]
    [InlineData("AttemptTimeout", "Host=h", null, "t", 0, 1000)]
    [InlineData("PollInterval", "Host=h", null, "t", 1000, 0)]
    public async Task An_option_that_breaks_a_rule_stops_the_host_with_the_key(
        string key, string? connection, string? listening, string table, int attemptMs, int pollMs)
    {
        void Configure(PostgresOptions options)
        {
            (options.ConnectionString, options.ListenConnectionString, options.Table) = (connection!, listening, table);
            (options.AttemptTimeout, options.PollInterval) = (TimeSpan.FromMilliseconds(attemptMs), TimeSpan.FromMilliseconds(pollMs));
        }

        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("work").UsePostgres(Configure);
        using IHost host = builder.Build();
        PostgresOptions broken = new();
        Configure(broken);

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message
            .ShouldStartWith($"Election 'work', PostgreSQL: {key}: ");
        Should.Throw<OptionsValidationException>(() => PostgresElection.Create("work", broken)).Message.ShouldStartWith($"{key}: ");
    }

    [Theory]
    [InlineData("Password=hush;;Host")]
    [InlineData("Host=db;Password=s3;hush;Database=app")]
    [InlineData("postgres://app:hush@db:5432/app")]
    [InlineData("postgres://app:hush@db:5432/app?sslmode=require")]
    public void A_connection_string_that_is_malformed_is_not_repeated_with_its_password(string text)
    {
        string message = Should.Throw<OptionsValidationException>(
            () => PostgresElection.Create("work", new() { ConnectionString = text })).Message;

        message.ShouldNotContain("hush");
        message.ShouldContain("such as Host=127.0.0.1;Database=app;Username=app");
    }

    [Theory]
    [InlineData(
        "postgres://app:hush@db:5433/shop?sslmode=require",
        "Host=db;Port=5433;Database=shop;Username=app;Password=...;SSL Mode=require")]
    [InlineData("jdbc:postgresql://db/shop?user=app&password=hush", "Host=db;Database=shop;Username=app;Password=...")]
    [InlineData("host=db port=5433 dbname=shop user=app password='hush hush'", "Host=db;Port=5433;Database=shop;Username=app;Password=...")]
    [InlineData("Host=db Port=5433 Database=shop", "Host=db;Port=5433;Database=shop")]
    [InlineData("Host=db;dbname=shop;Password=hush", "instead of 'dbname' write Database")]
    [InlineData("Host=db port=5433;Password=hush", "the value of 'Host' contains another key")]
    [InlineData("Host=db;Database=shop user=app;Password=hush", "the value of 'Database' contains another key")]
    [InlineData("Host=postgres://db;Password=hush", "the value of 'Host' must be a name or an address alone")]
    public void What_was_written_for_another_library_is_refused_with_the_right_spelling(string text, string expected)
    {
        string message = Should.Throw<OptionsValidationException>(
            () => PostgresElection.Create("work", new() { ConnectionString = text })).Message;

        message.ShouldContain(expected);
        message.ShouldNotContain("hush");
        message.ShouldNotContain('\n');
    }

    [SkippableFact]
    public async Task Wrong_credentials_end_the_campaign()
    {
        PostgresServer server = await shared.Server;
        await server.AskAsync($"CREATE ROLE {PostgresServer.Guarded} LOGIN PASSWORD 'right'");

        (await RefusedAsync(postgres => postgres.ConnectionString = server.ConnectionStringOf(PostgresServer.Guarded, "wrong")))
            .ShouldContain("password authentication failed");
    }

    [SkippableFact]
    public async Task A_database_or_a_schema_that_does_not_exist_ends_the_campaign()
    {
        PostgresServer server = await shared.Server;

        (await RefusedAsync(postgres => postgres.ConnectionString = server.ConnectionString + ";Database=nowhere"))
            .ShouldContain("database \"nowhere\" does not exist");
        (await RefusedAsync(postgres => postgres.Schema = "nowhere"))
            .ShouldContain("schema \"nowhere\" does not exist (3F000); create it by hand");
    }

    [SkippableFact]
    public async Task A_role_that_may_not_create_the_table_is_shown_the_statement()
    {
        PostgresServer server = await shared.Server;
        await server.AskAsync("CREATE ROLE humble LOGIN");

        string refused = await RefusedAsync(
            postgres => (postgres.ConnectionString, postgres.Table) = (server.ConnectionStringOf("humble"), "humble"));

        refused.ShouldContain("permission denied for schema public (42501)");
        refused.ShouldContain("CREATE TABLE IF NOT EXISTS \"public\".\"humble\" ( election text PRIMARY KEY");
    }

    [Fact]
    public void The_manual_has_the_statement_that_creates_the_table()
    {
        string statement = new ManualPage("docs/reference/tables.md").Blocks("sql", "Create only the table of elections")[^1];

        Words(statement).ShouldBe(Words(new ElectionTable("public", "tenure_election").Create));

        static string[] Words(string text) => text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
    }

    [SkippableFact]
    public async Task A_role_without_grants_on_the_table_is_shown_which_it_needs_and_with_them_it_leads()
    {
        PostgresServer server = await shared.Server;
        await server.AskAsync("CREATE ROLE granted LOGIN");
        await server.AskAsync(new ElectionTable("public", "granting").Create);
        void Configure(PostgresOptions postgres) =>
            (postgres.ConnectionString, postgres.Table) = (server.ConnectionStringOf("granted"), "granting");

        (await RefusedAsync(Configure)).ShouldContain("the role needs SELECT, INSERT and UPDATE on \"public\".\"granting\"");
        await server.AskAsync("GRANT SELECT, INSERT, UPDATE ON granting TO granted");

        await (await CampaignAsync(Candidate(new PostgresCoordinator(server, Configure), "a"))).DisposeAsync();
    }

    [SkippableFact]
    public async Task A_table_that_is_missing_or_of_another_shape_is_reported_with_the_statement()
    {
        PostgresServer server = await shared.Server;
        await server.AskAsync("CREATE TABLE other (election text PRIMARY KEY, leader text)");

        (await RefusedAsync(postgres => postgres.Table = "other"))
            .ShouldContain("is not the table that this statement creates: CREATE TABLE");
        (await RefusedAsync(postgres => (postgres.Table, postgres.CreateTable) = ("missing", false)))
            .ShouldContain("CreateTable is off, so create the table by hand: CREATE TABLE");
    }

    [SkippableFact]
    public async Task Looking_at_an_election_that_nobody_has_held_creates_nothing()
    {
        PostgresServer server = await shared.Server;
        LeaderElection observer = Candidate(new PostgresCoordinator(server, postgres => postgres.Table = "unseen"), "a");

        (await observer.GetLeaderAsync()).ShouldBeNull();

        (await server.AskAsync("SELECT to_regclass('unseen')::text")).ShouldBe(DBNull.Value);
    }

    private async Task<string> RefusedAsync(Action<PostgresOptions> configure)
    {
        LeaderElection candidate = Candidate(new PostgresCoordinator(await shared.Server, configure), "a");
        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate));
        refused.Message.ShouldStartWith("PostgreSQL at 127.0.0.1:");
        refused.Message.ShouldNotContain('\n');
        return refused.Message;
    }
}
