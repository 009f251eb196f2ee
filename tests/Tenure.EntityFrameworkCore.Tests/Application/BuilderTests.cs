using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>The rules of <c>AddTenure</c> that do not depend on the kind of database.</summary>
public sealed class BuilderTests(OnSqlite server) : IClassFixture<OnSqlite>
{
    private static readonly Dictionary<string, Action<TenureBuilder>> Modules = new()
    {
        ["job"] = module => module.AddJob<Idle>("x", "@daily", (_, _) => Task.CompletedTask),
        ["tenant job"] = module => module.AddTenantJob<Idle>("x", "@daily", (_, _, _) => Task.CompletedTask),
        ["work"] = module => module.RunWhileLeader<Idle>("x", (_, _) => Task.CompletedTask),
        ["work named shop"] = module => module.RunWhileLeader<Idle>("shop", (_, _) => Task.CompletedTask),
        ["tenant work"] = module => module.RunForEachTenant<Idle>("x", (_, _, _) => Task.CompletedTask),
        ["tenants"] = module => module.UseTenants<Idle>((_, _) => Task.FromResult<List<string>>([])),
        ["migration"] = module => module.MigrateAtStartup(),
        ["former migration"] = module => module.MigrateAtStartup("schema"),
        ["tables"] = module => module.Configure(options => options.CreateTables = true),
        ["script"] = module => module.Configure(options => options.CreateTables = false),
    };

    private readonly Calls _calls = new();

    [Theory]
    [InlineData("job", "job", " uses the name 'x' for a job twice: give one of them another name.")]
    [InlineData("job", "work", " uses the name 'x' for a job and for leader work: give one of them another name.")]
    [InlineData("work", "tenant work", " uses the name 'x' for leader work and for work for each tenant: give one of them another name.")]
    [InlineData("job", "work named shop", " uses the name 'shop' for leader work and for the application with its jobs: give one")]
    [InlineData("tenants", "tenants", " has two calls of UseTenants: keep one, which serves all modules.")]
    [InlineData("migration", "former migration", " has calls of MigrateAtStartup with different options: keep one")]
    [InlineData("tables", "script", ": CreateTables is set to both true and false, so set it in one module only.")]
    [InlineData("tenant job", "migration", ": 'x' runs for each tenant, so list the tenants with UseTenants in one module.")]
    [InlineData("tenant work", "migration", ": 'x' runs for each tenant, so list the tenants with UseTenants in one module.")]
    public async Task Modules_that_disagree_get_one_sentence_in_either_order_before_anything_is_written(string a, string b, string text)
    {
        NewDatabase database = await server.NewDatabaseAsync();
        foreach (string[] order in new[] { new[] { a, b }, [b, a] })
        {
            Exception failure = await Should.ThrowAsync<Exception>(() => database.StartAsync(services =>
            {
                foreach (string module in order) Modules[module](services.AddTenure<Shop>("shop"));
            }));

            failure.Message.ShouldStartWith($"AddTenure(\"shop\"){text}");
        }

        File.Exists(FileOf(database)).ShouldBeFalse();
    }

    [Theory]
    [InlineData(true, false, "it names Shop and calls WithoutDatabase: remove one")]
    [InlineData(true, true, "it names Shop and calls WithoutDatabase: remove one")]
    [InlineData(false, true, "MigrateAtStartup needs a SQL database")]
    public async Task WithoutDatabase_refuses_a_context_and_a_migration_in_either_order(bool hasContext, bool migrates, string text)
    {
        NewDatabase database = await server.NewDatabaseAsync();
        Action<IServiceCollection>[] modules =
        [
            services => services.AddTenure("shop").WithoutDatabase(election => election.UseInMemory())
                .RunAtStartup<Idle>("prepare", (_, _) => _calls.Add("step")),
            services =>
            {
                TenureBuilder shop = hasContext ? services.AddTenure<Shop>("shop") : services.AddTenure("shop");
                if (migrates) shop.MigrateAtStartup();
            },
        ];

        foreach (Action<IServiceCollection> both in new[] { modules[0] + modules[1], modules[1] + modules[0] })
            (await Should.ThrowAsync<Exception>(() => database.StartAsync(both))).Message.ShouldContain(text);

        _calls.All.ShouldBeEmpty();
        File.Exists(FileOf(database)).ShouldBeFalse();
    }

    [Fact]
    public async Task Contexts_of_two_databases_cannot_share_a_name()
    {
        NewDatabase database = await server.NewDatabaseAsync(), other = await server.NewDatabaseAsync();

        Exception failure = await Should.ThrowAsync<InvalidOperationException>(() => database.StartAsync(services =>
        {
            services.AddTenure<Shop>("shop");
            services.AddDbContext<Notes>(other.Configure).AddTenure<Notes>("shop");
        }));

        failure.Message.ShouldStartWith("AddTenure(\"shop\") names Shop and Notes, which connect to different databases: give");
    }

    [Fact]
    public async Task A_context_without_migrations_that_lacks_some_tables_stops_the_start()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using Shop shop = database.Open();
        await shop.Database.ExecuteSqlRawAsync("CREATE TABLE orders (id int)");

        Exception failure = await Should.ThrowAsync<StartupStepException>(() => StartAsync(database, _ => { }));

        failure.Message.ShouldContain("Shop has no migrations, and its database has only some of its tables ('Reports' is missing)");
    }

    [Fact]
    public async Task A_step_disposes_of_the_class_that_it_has_created()
    {
        await using Replica replica = await StartAsync(shop => shop.RunAtStartup<Disposable>("step", (_, _) => _calls.Add("run")));

        _calls.All.ShouldBe(["run", "disposed"]);
    }

    /// <summary>The first of two runs would have ended its leadership.</summary>
    [Fact]
    public async Task Work_that_returns_keeps_its_leadership_and_releases_its_services()
    {
        List<Leadership> leaderships = [];
        await using Replica replica = await StartAsync(shop => shop
            .RunWhileLeader<Disposable>("once", (_, _) => RunAsync())
            .UseTenants<Idle>(async (_, _) => await Task.FromResult(new HashSet<string> { "north" }))
            .RunForEachTenant<Disposable>("tenants", (_, _, _) => RunAsync(), group => group.SettleTime = TimeSpan.Zero)
            .AddJob<Idle>("clock", "@every 1s", (_, _) => _calls.Add("tick")));

        await Eventually.IsTrueAsync("both have ended", () => _calls.All.Count(call => call == "disposed") >= 2);
        int before = _calls.All.Length;
        await Eventually.IsTrueAsync("time has passed", () => _calls.All.Length > before + 1);

        leaderships.Select(leadership => leadership.Lost.IsCancellationRequested).ShouldBe([false, false]);
        (await replica.CheckHealthAsync()).Status.ShouldBe(HealthStatus.Healthy);

        Task RunAsync()
        {
            lock (leaderships) leaderships.Add(Leadership.Current!);
            return Task.CompletedTask;
        }
    }

    [Theory]
    [InlineData(false, HealthStatus.Healthy)]
    [InlineData(null, HealthStatus.Degraded)]
    public async Task A_failed_job_keeps_its_stack_trace_and_degrades_the_health_by_default(bool? degrades, HealthStatus status)
    {
        await using Replica replica = await StartAsync(shop => shop
            .AddJob<Idle>("report", "@every 1s", (_, _) => throw new FormatException("no paper"))
            .Configure(options => options.FailedJobsDegradeHealth = degrades ?? options.FailedJobsDegradeHealth)
            .Configure(options => options.ConfigureJobDefaults(job => job.Attempts = 1)));

        await Eventually.IsTrueAsync("the check names the job", async _ =>
        {
            HealthReport report = await replica.CheckHealthAsync();
            if (report.Entries["jobs-shop"].Data.GetValueOrDefault("problems") is not "job_failing") return false;
            report.Entries["jobs-shop"].Description.ShouldNotBeNull().ShouldContain("'report': the job is failing");
            report.Status.ShouldBe(status);
            return true;
        });
        JobRun run = await Eventually.HasAsync("a run has its output", async token =>
            (await replica.Job("report").GetHistoryAsync(cancellationToken: token)).FirstOrDefault(each =>
                each is { Output: not null, ErrorMessage: not null }));

        run.ErrorMessage.ShouldBe("no paper");
        run.Output!.StackTrace.ShouldNotBeNull().ShouldContain(nameof(BuilderTests));
        run.Output.Lines.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_configuration_replaces_the_schedules_of_jobs_and_of_tenant_jobs()
    {
        IConfiguration jobs = new ConfigurationBuilder().AddInMemoryCollection([new("a", "@every 1s"), new("b", "@every 1s")]).Build();
        await using Replica replica = await StartAsync(shop => shop
            .Configure(options => options.ConfigureJobs(jobs))
            .Configure(options => options.ConfigureJobSet(set => set.MaxConcurrentRuns = 2))
            .AddJob<Idle>("a", "@yearly", (_, _) => _calls.Add("a"))
            .AddTenantJob<Idle>("b", "@yearly", (_, tenant, _) => _calls.Add(tenant))
            .UseTenants<Idle>((_, _) => Task.FromResult<string[]>(["north"])));

        await Task.WhenAll(_calls.WaitForAsync("a"), _calls.WaitForAsync("north"));

        replica.Services.GetRequiredService<IOptionsMonitor<JobSetOptions>>().Get("shop").MaxConcurrentRuns.ShouldBe(2);
    }

    [Fact]
    public async Task Tenants_with_their_own_databases_are_migrated_and_billed_there_with_the_elections_in_a_catalog()
    {
        NewDatabase catalog = await server.NewDatabaseAsync();
        Dictionary<string, NewDatabase> tenants = [];
        foreach (string name in new[] { "north", "south" }) tenants[name] = await server.NewDatabaseAsync();

        Exception failure = await Should.ThrowAsync<InvalidOperationException>(() => Replica.StartAsync(AddTenants));
        await using Replica replica = await Replica.StartAsync(services =>
        {
            AddTenants(services);
            services.AddDbContext<Notes>(catalog.Configure).AddTenure<Notes>("shop");
        });

        failure.Message.ShouldContain("if only the tenants have one, also call AddTenure with a context that needs no tenant.");
        foreach ((string name, NewDatabase database) in tenants)
            await Eventually.IsTrueAsync($"'{name}' is billed", async _ => (await database.ReadAsync()).Contains(name));

        void AddTenants(IServiceCollection services) => services.AddScoped<CurrentTenant>()
            .AddDbContext<Shop>((scope, options) => tenants[scope.GetRequiredService<CurrentTenant>().Id!].Configure(options))
            .AddTenure<Shop>("shop").MigrateAtStartup()
            .UseTenants<Idle>((_, _) => Task.FromResult(tenants.Keys.ToList()), (scope, id) => Enter(scope).Id = id)
            .AddAtomicTenantJob<Clerk>("billing", "@every 1s", (clerk, tenant, _) => clerk.WriteAsync(tenant));

        static CurrentTenant Enter(IServiceProvider scope) => scope.GetRequiredService<CurrentTenant>();
    }

    [Theory]
    [InlineData(null)]
    [InlineData("Data Source=:memory:")]
    [InlineData("Data Source=orders;Mode=Memory")]
    [InlineData("Data Source=file:orders?mode=memory")]
    public async Task A_database_in_memory_has_its_elections_in_memory(string? sqlite)
    {
        await using SqliteConnection connection = new(sqlite);
        await connection.OpenAsync();
        await using Replica replica = await Replica.StartAsync(services => services
            .AddDbContext<Shop>(options => _ = sqlite is null ? options.UseInMemoryDatabase("shop") : options.UseSqlite(connection))
            .AddTenure<Shop>("shop").MigrateAtStartup().RunWhileLeader<Clerk>("once", WriteAsync));

        await _calls.WaitForAsync("written");

        replica.Services.Election("once").Backend.ShouldBeOfType<InMemory.InMemoryElectionBackend>();
        // The application itself has no leader, so it does not make the election ambiguous.
        replica.Services.GetRequiredService<ILeaderElection>().Name.ShouldBe("once");

        async Task WriteAsync(Clerk clerk, CancellationToken token)
        {
            await clerk.WriteAsync("order");
            await _calls.Add("written");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_backend_replaces_the_file_beside_the_database(bool isChosen)
    {
        NewDatabase database = await server.NewDatabaseAsync();
        await using Replica replica = await StartAsync(database, shop =>
        {
            if (isChosen) shop.ConfigureElections(election => election.UseInMemory());
            shop.RunWhileLeader<Idle>("once", (_, _) => _calls.Add("led"));
        });

        await _calls.WaitForAsync("led");

        File.Exists(Path.ChangeExtension(FileOf(database), ".tenure.db")).ShouldBe(!isChosen);
    }

    private static string FileOf(NewDatabase database) => new SqliteConnectionStringBuilder(database.ConnectionString).DataSource;

    private async Task<Replica> StartAsync(Action<TenureBuilder> add) => await StartAsync(await server.NewDatabaseAsync(), add);

    private Task<Replica> StartAsync(NewDatabase database, Action<TenureBuilder> add) =>
        database.StartAsync(services => add(services.AddSingleton(_calls).AddTenure<Shop>("shop").MigrateAtStartup()));

    private sealed class Disposable(Calls calls) : IDisposable
    {
        public void Dispose() => calls.Add("disposed");
    }
}
