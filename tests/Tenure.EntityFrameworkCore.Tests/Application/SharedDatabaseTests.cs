using System.Data.Common;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Npgsql;
using Tenure.Jobs;
using Tenure.Startup;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>Several applications or environments on one database.</summary>
public abstract class SharedDatabaseTests<TServer>(TServer server) : IClassFixture<TServer>
    where TServer : Server
{
    private const string Taken = "AddTenure(\"billing\"): the name 'outbox' belongs to the application 'shop' in the same database, "
        + "so choose another name, or add \"shop\" to TenureOptions.FormerApplications if its work has moved here.";

    protected TServer Server => server;

    [SkippableFact]
    public async Task A_name_of_any_kind_belongs_to_its_application_and_a_refused_start_takes_none()
    {
        NewDatabase database = await CreateAsync();
        await RunAsync(database, services => Work(services.AddTenure<Shop>("shop"), "outbox"));
        // Another version, or another kind of replica, lacks the work.
        await RunAsync(database, services => services.AddTenure<Shop>("shop"));

        Action<TenureBuilder>[] kinds =
        [
            tenure => Work(tenure, "outbox"),
            tenure => Job(tenure, "outbox"),
            tenure => TenantJob(tenure, "outbox"),
            tenure => Tenants(tenure).RunForEachTenant<Clerk>("outbox", (_, _, _) => Task.CompletedTask),
            tenure => tenure.AddJob<Clerk>("relay", "@never", (_, _) => Task.CompletedTask, job => job.FormerName = "outbox"),
        ];
        foreach (Action<TenureBuilder> add in kinds)
        {
            (await RefusalAsync(database, services =>
            {
                Work(services.AddTenure<Shop>("stock"), "counts");
                add(Job(services.AddTenure<Shop>("billing"), "invoices")
                    .RunAtStartup<Clerk>("step", (clerk, _) => clerk.WriteAsync("step")));
            })).ShouldBe(Taken);
        }

        await RunAsync(database, services => Job(Job(services.AddTenure<Shop>("shop"), "invoices"), "counts"));
        (await database.ReadAsync()).ShouldNotContain("step");
    }

    [SkippableFact]
    public async Task One_of_two_applications_that_start_together_gets_the_name()
    {
        NewDatabase database = await CreateAsync();

        Task[] starts = [Start("shop"), Start("billing")];
        await Task.WhenAll(starts).SuppressThrowing();

        starts.Single(start => start.IsFaulted).Exception!.InnerException!.Message.ShouldContain("the name 'outbox' belongs to");

        Task Start(string name) => RunAsync(database, services => Job(services.AddTenure<Shop>(name), "outbox"));
    }

    [SkippableFact]
    public async Task Two_applications_of_one_host_with_the_same_name_take_none()
    {
        NewDatabase database = await CreateAsync();

        string refusal = await RefusalAsync(database, services =>
        {
            Job(services.AddTenure<Shop>("shop"), "outbox");
            Job(services.AddTenure<Shop>("billing"), "outbox");
        });

        refusal.ShouldBe("AddTenure(\"shop\") and AddTenure(\"billing\") both use the name 'outbox': give one of them another name.");
        await RunAsync(database, services => Job(services.AddTenure<Shop>("billing"), "outbox"));
    }

    [SkippableFact]
    public async Task Names_that_differ_in_case_both_run()
    {
        NewDatabase database = await CreateAsync();

        await using Replica shop = await database.StartAsync(services => Work(services.AddTenure<Shop>("shop"), "outbox"));
        await using Replica billing = await database.StartAsync(services => Work(services.AddTenure<Shop>("billing"), "Outbox"));

        await Eventually.IsTrueAsync("both have written", async _ => (await database.ReadAsync()).Length == 2);
    }

    [SkippableFact]
    public async Task A_name_moves_with_one_option_and_can_be_rolled_back_until_that_is_removed()
    {
        NewDatabase database = await CreateAsync();
        await RunAsync(database, Before);

        await RunAsync(database, services => After(services).Configure(options => options.FormerApplications.Add("shop")));
        await RunAsync(database, Before);
        await RunAsync(database, services => After(services));

        (await RefusalAsync(database, Before)).ShouldContain("belongs to the application 'billing'");

        static void Before(IServiceCollection services) => Job(services.AddTenure<Shop>("shop"), "outbox");

        static TenureBuilder After(IServiceCollection services) => Job(services.AddTenure<Shop>("billing"), "outbox");
    }

    /// <summary>Earlier releases have stored jobs, but not the owners of their names.</summary>
    [SkippableTheory]
    [InlineData("outbox")]
    [InlineData("outbox:acme")]
    public async Task The_record_of_a_job_shows_its_application(string job)
    {
        NewDatabase database = await CreateAsync();
        Func<TenureBuilder, string, TenureBuilder> add = job == "outbox" ? Job : TenantJob;
        await using Replica first = await database.StartAsync(services => add(services.AddTenure<Shop>("shop"), "outbox"));
        await Eventually.IsTrueAsync("the job is stored and listed", async token =>
            await first.Services.GetRequiredService<JobSet>().GetJob(job).GetStatusAsync(token) is not null
            && (await new JobCatalog(first.Services.Election("shop")).ReadNamesAsync(token)).Contains(job));
        using LeaderElection candidate = first.Services.Election("shop").OpenJob(ApplicationsRecord.Election);
        await new ApplicationsRecord(candidate).UpdateAsync(_ => new Applications("", [], []), CancellationToken.None);

        (await RefusalAsync(database, services => TenantJob(services.AddTenure<Shop>("billing"), "outbox"))).ShouldBe(Taken);
        await RunAsync(database, services => TenantJob(services.AddTenure<Shop>("shop"), "outbox"));
    }

    [SkippableFact]
    public async Task Tests_do_not_mark_the_database_and_Local_counts_as_Development()
    {
        NewDatabase database = await CreateAsync();
        foreach (string environment in new[] { "IntegrationTests", "Local", "Development", "Staging" })
            await RunAsync(database, services => Job(services.In(environment).AddTenure<Shop>("shop"), "invoices"));

        (await RefusalAsync(database, services => Job(services.In("Local").AddTenure<Shop>("shop"), "invoices")))
            .ShouldContain("this host runs in the environment Local, but its records belong to Staging");
    }

    [SkippableFact]
    public async Task Development_is_refused_once_another_environment_has_used_the_database()
    {
        NewDatabase database = await CreateAsync();
        await RunAsync(database, services => Laptop(services));
        await RunAsync(database, services => services.AddTenure<Shop>("shop"));

        await RunAsync(database, services => Laptop(services).Configure(options => options.AllowDevelopment = true));
        await RunAsync(database, services => Laptop(services.AddWorkTester()));
        string refusal = await RefusalAsync(
            database, services => Laptop(services).RunAtStartup<Clerk>("step", (clerk, _) => clerk.WriteAsync("step")));

        refusal.ShouldContain("runs in the environment Development, but its records belong to Production");
        refusal.ShouldEndWith("or set TenureOptions.AllowDevelopment to share the work.");
        (await database.ReadAsync()).ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_rename_and_its_rollback_repeat_no_step(bool isSeed)
    {
        NewDatabase database = await CreateAsync();
        await RunAsync(database, services => Step(Before(services), "1"));

        (await RefusalAsync(database, services => Step(After(services).RunAtStartup<Clerk>("first", WriteAsync), "1"))).ShouldBe(
            "AddTenure(\"store\"): the startup step 'plans' has succeeded for version 1 in the application 'shop' and would run again, "
            + "so leave it in a call of AddTenure(\"shop\"), or give it another name if it is another step.");
        await RunAsync(database, services => Step(After(services).Application.Services.AddTenure<Shop>("shop"), "1"));
        await RunAsync(database, services => Step(After(services), "2"));
        await RunAsync(database, services => Step(Before(services), "1"));
        (await RefusalAsync(database, services => Step(Before(services), "2"))).ShouldContain("in the application 'store'");

        (await database.ReadAsync()).Length.ShouldBe(2);

        static TenureBuilder Before(IServiceCollection services) => Job(services.AddTenure<Shop>("shop"), "invoices");

        static TenureBuilder After(IServiceCollection services) =>
            Job(services.AddTenure<Shop>("store"), "invoices").Configure(options => options.FormerApplications.Add("shop"));

        static Task WriteAsync(Clerk clerk, CancellationToken _) => clerk.WriteAsync("step");

        void Step(TenureBuilder tenure, string version)
        {
            if (isSeed) tenure.SeedAtStartup<Clerk>("plans", version, WriteAsync);
            else tenure.RunAtStartup<Clerk>("plans", WriteAsync, step => step.Version = version);
        }
    }

    [SkippableFact]
    public async Task CreateTables_reaches_a_chosen_backend()
    {
        NewDatabase database = await CreateAsync();

        Exception failure = await Should.ThrowAsync<StartupStepException>(() => database.StartAsync(services => services
            .AddTenure<Shop>("shop").ConfigureElections(election => database.UseDefaultBackend(election))
            .MigrateAtStartup().Configure(options => options.CreateTables = false)));

        failure.Message.ShouldMatch("CreateTable is (off|false)");
    }

    protected static TenureBuilder Laptop(IServiceCollection services) =>
        Job(services.In(Environments.Development).AddTenure<Shop>("shop"), "invoices");

    protected static TenureBuilder Work(TenureBuilder tenure, string name) =>
        tenure.RunWhileLeader<Clerk>(name, (clerk, _) => clerk.WriteAsync(name));

    protected static TenureBuilder Job(TenureBuilder tenure, string name) =>
        tenure.AddJob<Clerk>(name, "@never", (_, _) => Task.CompletedTask);

    protected static async Task RunAsync(NewDatabase database, Action<IServiceCollection> register) =>
        await (await database.StartAsync(register)).DisposeAsync();

    protected static async Task<string> RefusalAsync(NewDatabase database, Action<IServiceCollection> register) =>
        (await Should.ThrowAsync<OptionsValidationException>(() => RunAsync(database, register))).Message;

    protected async Task<NewDatabase> CreateAsync()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using Shop shop = database.Open();
        await shop.Database.EnsureCreatedAsync();
        return database;
    }

    private static TenureBuilder Tenants(TenureBuilder tenure) => tenure.UseTenants<Clerk>((_, _) => Task.FromResult<string[]>(["acme"]));

    private static TenureBuilder TenantJob(TenureBuilder tenure, string name) =>
        Tenants(tenure).AddTenantJob<Clerk>(name, "@never", (_, _, _) => Task.CompletedTask);
}

public sealed class PostgresSharedDatabaseTests(OnPostgres server) : SharedDatabaseTests<OnPostgres>(server)
{
    [SkippableTheory]
    [InlineData("Production", false)]
    [InlineData("Production", true)]
    [InlineData("Staging", true)]
    public async Task A_host_that_starts_during_an_outage_is_checked_before_its_work(string environment, bool isRefused)
    {
        string application = environment == "Staging" ? "shop" : "billing";
        NewDatabase database = await CreateAsync();
        await RunAsync(database, services => Job(services.AddTenure<Shop>("shop"), isRefused ? "outbox" : "other"));
        await using Shop admin = database.Open();
        string role = admin.Database.GetDbConnection().Database;
        await database.ExecuteAsync($"CREATE ROLE {role} LOGIN CONNECTION LIMIT 0 IN ROLE postgres");
        int exitCode = Environment.ExitCode;
        await using DbDataSource source = NpgsqlDataSource.Create($"{database.ConnectionString};Username={role}");

        await using Replica billing = await database.StartAsync(
            services => Work(services.In(environment).AddSingleton(source).AddTenure(application), "outbox").ConfigureElections(RetrySoon));
        await Eventually.IsTrueAsync("it is degraded", async _ => (await billing.CheckHealthAsync()).Status == HealthStatus.Degraded);
        await database.ExecuteAsync($"ALTER ROLE {role} CONNECTION LIMIT -1");

        if (isRefused)
        {
            IHostApplicationLifetime lifetime = billing.Services.GetRequiredService<IHostApplicationLifetime>();
            await Eventually.IsTrueAsync("the host stops", _ => Task.FromResult(lifetime.ApplicationStopping.IsCancellationRequested));
            Environment.ExitCode = exitCode;
            (await billing.CheckHealthAsync()).Entries.Values.ShouldContain(check => $"{check.Description}".Contains(" belong"));
            (await database.ReadAsync()).ShouldBeEmpty();
            return;
        }

        await Eventually.IsTrueAsync("it works", async _ => await database.ReadAsync() is ["outbox"]);
        await Eventually.IsTrueAsync("it is healthy", async _ => (await billing.CheckHealthAsync()).Status == HealthStatus.Healthy);

        static void RetrySoon(LeaderElectionBuilder election) =>
            election.Configure(options => options.RetryDelay = TimeSpan.FromSeconds(1));
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_fresh_copy_is_adopted_although_it_has_the_leases_of_the_original()
    {
        NewDatabase database = await CreateAsync(), copy = await Server.NewDatabaseAsync();
        await using Replica production = await database.StartAsync(services => Register(services));
        await Eventually.IsTrueAsync("it leads", async _ => await database.ReadAsync() is [_, ..]);
        await using Shop original = database.Open(), copied = copy.Open();
        string from = original.Database.GetDbConnection().Database, to = copied.Database.GetDbConnection().Database;
        NewDatabase admin = database with { ConnectionString = database.ConnectionString.Replace(from, "postgres") };
        await admin.ExecuteAsync($"ALTER DATABASE {from} ALLOW_CONNECTIONS false");
        await admin.ExecuteAsync($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{from}'");
        await admin.ExecuteAsync($"CREATE DATABASE {to} TEMPLATE {from}");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Staging" });
        Register(builder.Services.AddDbContext<Shop>(copy.Configure));
        using IHost adopter = builder.Build();
        (await adopter.Services.Election("outbox").GetLeaderAsync()).ShouldNotBeNull();

        await adopter.AdoptCopyAsync("Production");

        await admin.ExecuteAsync($"ALTER DATABASE {from} ALLOW_CONNECTIONS true");
        await RunAsync(copy, services => Register(services.In("Staging")));

        static void Register(IServiceCollection services) => Work(services.AddTenure<Shop>("shop"), "outbox")
            .ConfigureElections(election => election.Configure(options => options.LeaseDuration = TimeSpan.FromSeconds(8)));
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task An_adopted_atomic_job_lists_no_tick_since_the_last_commit_of_the_original()
    {
        NewDatabase database = await CreateAsync();
        await BillAsync("Production");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Staging" });
        Register(builder.Services.AddDbContext<Shop>(database.Configure));
        using IHost adopter = builder.Build();

        await adopter.AdoptCopyAsync("Production");

        (await BillAsync("Staging")).FailedTicks.ShouldBeEmpty();

        async Task<JobStatus> BillAsync(string environment)
        {
            await using Replica replica = await database.StartAsync(services => Register(services.In(environment)));
            await Eventually.IsTrueAsync("it has billed twice", async token =>
                (await replica.Job("bill").GetStatusAsync(token))?.Runs.Count(run => run.Result == RunResult.Succeeded) > 1);
            return (await replica.Job("bill").GetStatusAsync())!;
        }

        static void Register(IServiceCollection services) => services.AddTenure<Shop>("shop")
            .AddAtomicJob<Clerk>("bill", "@every 1s", (clerk, tick, _) => clerk.WriteAsync(tick.Id))
            .ConfigureElections(election => election.Configure(options => options.LeaseDuration = TimeSpan.FromSeconds(3)));
    }

    [SkippableFact]
    public async Task A_database_that_a_step_creates_is_marked()
    {
        NewDatabase database = await Server.NewDatabaseAsync();

        await RunAsync(database, services => services.AddTenure<Shop>("shop").MigrateAtStartup());

        (await RefusalAsync(database, services => Laptop(services))).ShouldContain("runs in the environment Development");
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task New_tables_are_closed_to_the_roles_of_a_public_API_and_to_no_other(bool byScript)
    {
        NewDatabase database = await CreateAsync();
        await database.ExecuteAsync("""
            DO $$ BEGIN CREATE ROLE anon; CREATE ROLE authenticated; CREATE ROLE app; EXCEPTION WHEN duplicate_object THEN END $$;
            ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO anon, authenticated, app
            """);

        if (byScript) await database.ExecuteAsync(new TenureTables().Script(SqlDialect.PostgreSql));
        await RunAsync(
            database, services => services.AddTenure<Shop>("shop").SeedAtStartup<Clerk>("seed", "1", (_, _) => Task.CompletedTask));

        foreach (string table in new TenureTables().Names(SqlDialect.PostgreSql))
        {
            await database.ExecuteAsync($"SET ROLE app; SELECT FROM {table}");
            foreach (string role in new[] { "anon", "authenticated" })
            {
                (await Should.ThrowAsync<PostgresException>(database.ExecuteAsync($"SET ROLE {role}; SELECT FROM {table}")))
                    .SqlState.ShouldBe(PostgresErrorCodes.InsufficientPrivilege);
            }
        }
    }
}

public sealed class MariaDbSharedDatabaseTests(OnMariaDb server) : SharedDatabaseTests<OnMariaDb>(server);

public sealed class SqliteSharedDatabaseTests(OnSqlite server) : SharedDatabaseTests<OnSqlite>(server);
