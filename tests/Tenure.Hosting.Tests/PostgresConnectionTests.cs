using Npgsql;

namespace Tenure.Hosting.Tests;

/// <summary>An election finds the application's PostgreSQL in each way that a host registers it. The role needs its password.</summary>
public sealed class PostgresConnectionTests(SharedPostgres shared) : IClassFixture<SharedPostgres>
{
    private const string Elsewhere = "Host=127.0.0.1;Port=1;Username=nobody";

    [SkippableTheory]
    [InlineData("only context")]
    [InlineData("context that has been opened")]
    [InlineData("context with a provider of passwords")]
    [InlineData("context from a factory")]
    [InlineData("chosen context")]
    [InlineData("only keyed data source")]
    [InlineData("named data source")]
    [InlineData("named connection string")]
    [InlineData("name whose hyphen the platform has replaced")]
    [InlineData("name of a data source with a provider of passwords")]
    [InlineData("data source beside a context")]
    public async Task The_election_is_held_in_the_applications_database(string registration)
    {
        PostgresServer server = await PrepareAsync("secret");
        string database = server.ConnectionStringOf(PostgresServer.Guarded, "secret");
        string withoutPassword = database.Replace(";Password=secret", "", StringComparison.Ordinal);
        await using TestHost host = new(("shop", database), ("shop_db", database), ("tokens", withoutPassword), ("other", Elsewhere));
        Register(host, registration, database, withoutPassword);
        if (registration == "context that has been opened")
        {
            await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
            await scope.ServiceProvider.GetRequiredService<ShopContext>().Database.ExecuteSqlRawAsync("SELECT 1");
        }

        await host.LeadAsync();

        (await server.AskAsync("SELECT count(*) FROM tenure_election WHERE election = $1", host.Election.Name)).ShouldBe(1L);
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_new_connection_uses_the_password_that_the_configuration_has_now(bool usesContext)
    {
        PostgresServer server = await PrepareAsync("old");
        await using TestHost host = new(("shop", server.ConnectionStringOf(PostgresServer.Guarded, "old")));
        host.Builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(host.Builder.Configuration["ConnectionStrings:shop"]));
        _ = usesContext ? host.Election.UsePostgres() : host.Election.UsePostgres("shop");
        await host.LeadAsync();

        await PrepareAsync("new");
        host.Builder.Configuration["ConnectionStrings:shop"] = server.ConnectionStringOf(PostgresServer.Guarded, "new");

        await ReconnectedAsync(server);
    }

    [SkippableFact]
    public async Task A_new_connection_uses_the_user_that_the_context_has_now()
    {
        PostgresServer server = await PrepareAsync("secret");
        await server.AskAsync("CREATE ROLE former LOGIN SUPERUSER");
        await using TestHost host = new(("shop", server.ConnectionStringOf("former")));
        host.Builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(host.Builder.Configuration["ConnectionStrings:shop"]));
        host.Election.UsePostgres();
        await host.LeadAsync();

        host.Builder.Configuration["ConnectionStrings:shop"] = server.ConnectionStringOf(PostgresServer.Guarded, "secret");
        await server.AskAsync("ALTER ROLE former NOLOGIN");

        await ReconnectedAsync(server);
    }

    [Fact]
    public async Task A_name_that_does_not_exist_stops_the_host_with_the_names_that_do()
    {
        await using TestHost host = new(("shop", Elsewhere));
        host.Election.UsePostgres("shpo");

        (await host.RefusalAsync()).ShouldBe(
            "the host has no connection named 'shpo'; set ConnectionStrings:shpo in the configuration, "
            + "or register a keyed NpgsqlDataSource, or use 'shop'.");
    }

    [Fact]
    public async Task A_text_that_may_hold_a_password_is_not_repeated()
    {
        await using TestHost host = new();
        host.Election.UsePostgres("app:hunter2@db");

        (await host.RefusalAsync()).ShouldNotContain("hunter2");
    }

    [Fact]
    public async Task The_host_does_not_choose_among_several_databases()
    {
        await using TestHost host = new(("shop", Elsewhere));
        host.Builder.AddKeyedNpgsqlDataSource("shop");
        host.Builder.Services.AddKeyedSingleton(DayOfWeek.Monday, (_, _) => NpgsqlDataSource.Create(Elsewhere));
        host.Builder.AddNpgsqlDbContext<ShopContext>("shop");
        host.Election.UsePostgres();

        (await host.RefusalAsync()).ShouldBe(
            "the host has several databases; choose one with UsePostgres(\"shop\") or a function that returns it or "
            + "UsePostgres<ShopContext>().");
    }

    [Fact]
    public async Task Two_contexts_of_one_database_are_not_called_several_databases()
    {
        await using TestHost host = new();
        host.Builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(Elsewhere));
        host.Builder.Services.AddDbContext<DbContext>(options => options.UseNpgsql(Elsewhere));
        host.Election.UsePostgres();

        (await host.RefusalAsync()).ShouldBe(
            "the host has several contexts, which may have different databases; choose one with "
            + "UsePostgres<ShopContext>() or UsePostgres<DbContext>().");
    }

    [Theory]
    [InlineData("missing", "the database of ShopContext cannot be found: it is not registered; call AddDbContext<ShopContext>.")]
    [InlineData("for a tenant", "the database of ShopContext cannot be found: No tenant.")]
    [InlineData("without a connection string", "the database of ShopContext cannot be found: it has no connection string.")]
    [InlineData("on SQLite", "the context connects with SqliteConnection; call UseSql instead of UsePostgres.")]
    [InlineData("with a URL", "the database of ShopContext cannot be found: its connection string or its options are not valid")]
    [InlineData("with a standby", "the context may connect to a standby; set Target Session Attributes=primary for it.")]
    [InlineData("needs the election", "the database of ShopContext cannot be found: it depends on the election itself")]
    public async Task A_context_without_a_usable_database_stops_the_host(string context, string message)
    {
        await using TestHost host = new();
        host.Election.UsePostgres<ShopContext>();
        if (context != "missing")
        {
            host.Builder.Services.AddDbContext<ShopContext>((services, options) => _ = context switch
            {
                "for a tenant" => throw new InvalidOperationException("No tenant."),
                "without a connection string" => options.UseNpgsql(),
                "with a URL" => options.UseNpgsql("postgresql://app:hunter2@127.0.0.1:1/shop?sslmode=require"),
                "with a standby" => options.UseNpgsql("Host=127.0.0.1:1,127.0.0.1:2;Username=app;SSL Mode=VerifyFull"),
                "on SQLite" => options.UseSqlite("Data Source=shop.db"),
                _ => options.UseNpgsql($"{Elsewhere};Application Name={services.GetRequiredService<ILeaderElection>().Name}"),
            });
        }

        string refusal = await host.RefusalAsync();

        refusal.ShouldStartWith(message);
        refusal.ShouldNotContain("hunter2");
    }

    private static void Register(TestHost host, string registration, string database, string withoutPassword)
    {
        HostApplicationBuilder builder = host.Builder;
        LeaderElectionBuilder election = host.Election;
        switch (registration)
        {
            case "only context" or "context that has been opened":
                builder.AddNpgsqlDbContext<ShopContext>("shop");
                election.UsePostgres();
                break;
            case "context with a provider of passwords":
                builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(
                    withoutPassword, npgsql => npgsql.ConfigureDataSource(ProvidePassword)));
                election.UsePostgres();
                break;
            case "context from a factory":
                builder.Services.AddPooledDbContextFactory<ShopContext>(options => options.UseNpgsql(database));
                election.UsePostgres();
                break;
            case "chosen context":
                builder.AddNpgsqlDbContext<IdentityContext>("other");
                builder.AddNpgsqlDbContext<ShopContext>("shop");
                election.UsePostgres<ShopContext>();
                break;
            case "only keyed data source":
                builder.AddKeyedNpgsqlDataSource("shop");
                election.UsePostgres();
                break;
            case "named data source":
                builder.AddKeyedNpgsqlDataSource("other", settings => settings.ConnectionString = database);
                builder.AddNpgsqlDataSource("other");
                election.UsePostgres("other");
                break;
            case "named connection string":
                builder.AddNpgsqlDataSource("other");
                election.UsePostgres("shop");
                break;
            case "name whose hyphen the platform has replaced":
                election.UsePostgres("shop-db");
                break;
            case "name of a data source with a provider of passwords":
                builder.AddNpgsqlDataSource("tokens", configureDataSourceBuilder: ProvidePassword);
                election.UsePostgres("tokens");
                break;
            default:
                builder.AddNpgsqlDbContext<ShopContext>("other");
                builder.AddNpgsqlDataSource("shop");
                election.UsePostgres();
                break;
        }
    }

    private static void ProvidePassword(NpgsqlDataSourceBuilder source) =>
        source.UsePasswordProvider(_ => "secret", (_, _) => new("secret"));

    /// <summary>Ends the election's sessions, and returns when it uses a later one as <see cref="PostgresServer.Guarded"/>.</summary>
    private static async Task ReconnectedAsync(PostgresServer server)
    {
        const string Later = "SELECT 1 FROM pg_stat_activity WHERE usename = $1 AND backend_start > $2 AND query <> ''";
        object rotated = (await server.AskAsync("SELECT now()"))!;
        Task connected = Eventually.IsTrueAsync(
            "the election has connected again", async _ => await server.AskAsync(Later, PostgresServer.Guarded, rotated) is not null);
        await server.EndSessionsUntilAsync(connected, "application_name = 'tenure' AND backend_start <= $1", rotated);
    }

    private async Task<PostgresServer> PrepareAsync(string password)
    {
        PostgresServer server = await shared.Server;
        bool exists = await server.AskAsync("SELECT 1 FROM pg_roles WHERE rolname = $1", PostgresServer.Guarded) is not null;
        await server.AskAsync($"{(exists ? "ALTER" : "CREATE")} ROLE {PostgresServer.Guarded} LOGIN SUPERUSER PASSWORD '{password}'");
        NpgsqlConnection.ClearAllPools();
        return server;
    }
}
