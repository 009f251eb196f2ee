using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Which contexts are fenced, for which leadership, and what a wrong registration is notified.</summary>
public sealed class RegistrationTests(SqliteDatabase database) : IClassFixture<SqliteDatabase>
{
    public static TheoryData<string, bool> Registrations
    {
        get
        {
            TheoryData<string, bool> data = [];
            foreach (string kind in new[] { "scoped", "pool", "factory", "pooled factory", "replaced" })
            {
                data.Add(kind, true);
                data.Add(kind, false);
            }

            return data;
        }
    }

    [Theory]
    [MemberData(nameof(Registrations))]
    public async Task A_context_of_leader_work_stays_fenced_elsewhere_and_leaves_nothing_to_a_request(string kind, bool isFenceFirst)
    {
        await using Leader leader = await Leader.StartAsync(database, election =>
        {
            if (isFenceFirst) election.FenceDbContext<Shop>();
            Register(election.Services, kind);
            if (!isFenceFirst) election.FenceDbContext<Shop>();
        });
        await leader.SupersedeAsync();

        // With a pool, the second round gets a context that a request has used.
        for (int round = 0; round < 2; round++)
        {
            await using (AsyncServiceScope scope = leader.Services.CreateAsyncScope())
            {
                IServiceProvider services = scope.ServiceProvider;
                await using Shop shop = leader.InWork(
                    () => services.GetService<IDbContextFactory<Shop>>()?.CreateDbContext() ?? services.GetRequiredService<Shop>());
                await Should.ThrowAsync<FenceRefusedException>(() => shop.AddOrderAsync("stale"));
            }

            await leader.InRequestAsync(async shop =>
            {
                await shop.AddOrderAsync("request");
                shop.Database.AutoTransactionBehavior.ShouldBe(AutoTransactionBehavior.WhenNeeded);
            });
        }

        (await database.ReadAsync()).ShouldBe(["seed", "request", "request"]);
    }

    [Fact]
    public async Task All_hosts_leaderships_and_requests_share_one_internal_provider_of_EF_Core()
    {
        await using Leader first = await Leader.StartAsync(database), second = await Leader.StartAsync(database);
        await using AsyncServiceScope request = first.Services.CreateAsyncScope();
        IServiceProvider[] users = [first.WorkServices, second.WorkServices, request.ServiceProvider];

        users.Select(services => services.GetRequiredService<Shop>().GetService<IModelSource>()).Distinct().ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_context_from_elsewhere_is_fenced_only_while_leader_work_uses_it()
    {
        await using Leader leader = await Leader.StartAsync(database);
        await leader.SupersedeAsync();

        await leader.InRequestAsync(async shop =>
        {
            await Should.ThrowAsync<FenceRefusedException>(() => leader.InWork(() => shop.Orders.ExecuteDeleteAsync()));
            await shop.AddOrderAsync("request");
        });

        (await database.ReadAsync()).ShouldBe(["seed", "request"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_request_that_campaigns_by_itself_is_fenced_until_it_disposes_of_the_leadership(bool waits)
    {
        string name = $"lock-{waits}";
        await database.ResetAsync();
        await using Shop next = database.Open();
        await next.Database.CreateFenceAsync(name);
        await next.Database.OpenConnectionAsync();
        using IHost host = Leader.Build(name, election => Register(election.FenceDbContext<Shop>().Services, "pool"));
        await using AsyncServiceScope request = host.Services.CreateAsyncScope();
        Shop shop = request.ServiceProvider.GetRequiredService<Shop>();
        ILeaderElection election = host.Services.GetRequiredService<ILeaderElection>();

        await using (Leadership? leadership = waits ? await election.CampaignAsync() : await election.TryCampaignAsync())
        {
            (await new SqlFence(name).GetStatusAsync(next.Database.GetDbConnection())).Highest.ShouldBe(leadership!.Token);
            await shop.AddOrderAsync("leader");
            await new SqlFence(name).RaiseAsync(next.Database.GetDbConnection(), FencingToken.Create(name, 2, "next"));
            await Should.ThrowAsync<FenceRefusedException>(() => shop.Orders.ExecuteDeleteAsync());
        }

        Leadership.Current.ShouldBeNull();
        await shop.AddOrderAsync("request");
        (await database.ReadAsync()).ShouldBe(["seed", "leader", "request"]);
    }

    [Fact]
    public async Task A_test_can_replace_the_database_by_the_in_memory_provider()
    {
        await using Leader leader = await Leader.StartAsync(
            database, election =>
                election.FenceDbContext<Shop>().Services.AddDbContext<Shop>(options => options.UseInMemoryDatabase(election.Name)));

        await leader.InWorkAsync(async shop =>
        {
            await shop.Database.CreateFenceAsync(leader.Election);
            await shop.AddOrderAsync("plain");
            await shop.Database.ExecuteFencedAsync(_ => shop.AddOrderAsync("fenced"));
            (await shop.Orders.CountAsync()).ShouldBe(2);
        });
    }

    [Fact]
    public async Task A_context_that_is_configured_in_OnConfiguring_is_fenced()
    {
        await using Leader leader = await Leader.StartAsync(
            database, election =>
                election.FenceDbContext<SelfConfigured>().Services.AddSingleton<Database>(database).AddDbContext<SelfConfigured>());
        await leader.SupersedeAsync();
        await using AsyncServiceScope scope = leader.Services.CreateAsyncScope();

        await Should.ThrowAsync<FenceRefusedException>(() => leader.InWork(
            () => scope.ServiceProvider.GetRequiredService<SelfConfigured>().Database.ExecuteSqlRawAsync("DELETE FROM orders")));
    }

    [Fact]
    public async Task After_its_leadership_a_context_can_read_but_not_write_although_nobody_has_followed()
    {
        await using Leader leader = await Leader.StartAsync(database);
        await using AsyncServiceScope scope = leader.Services.CreateAsyncScope();
        Shop shop = leader.InWork(scope.ServiceProvider.GetRequiredService<Shop>);

        await leader.Leadership.ResignAsync();

        FenceRefusedException refusal = await Should.ThrowAsync<FenceRefusedException>(() => shop.AddOrderAsync("late"));
        refusal.Problem.ShouldBe(FenceProblem.LeaseEnded);
        refusal.Message.ShouldStartWith(
            $"Shop cannot write: it belongs to the leadership {leader.Leadership.Token}, which is over.");
        await Should.ThrowAsync<FenceRefusedException>(() => shop.Orders.ExecuteDeleteAsync());
        (await shop.Orders.CountAsync()).ShouldBe(1);
        refusal.IsInJournal.ShouldBeTrue("the dashboard lists the refusal");
    }

    [Fact]
    public async Task Each_election_has_its_own_fence_and_one_without_FenceDbContext_has_none()
    {
        await database.ResetAsync();
        await using (Shop setup = database.Open()) await setup.Database.CreateFenceAsync("second");
        TaskCompletionSource<ExecutionContext> second = new(), unfenced = new();
        await using Leader leader = await Leader.StartAsync(database, election =>
        {
            Register(election.FenceDbContext<Shop>().Services, "pool");
            election.Services.AddLeaderElection("second").UseInMemory().FenceDbContext<Shop>()
                .RunWhileLeader((_, token) => Capture(second, token));
            election.Services.AddLeaderElection("unfenced").UseInMemory().RunWhileLeader((_, token) => Capture(unfenced, token));
        });
        await leader.SupersedeAsync();

        await RunAsync(second, () => leader.InRequestAsync(shop => shop.AddOrderAsync("second")));
        await RunAsync(unfenced, () => leader.InRequestAsync(shop => shop.AddOrderAsync("unfenced")));
        // The former leader must not borrow the valid token of another election's context.
        await Should.ThrowAsync<FenceRefusedException>(
            () => RunAsync(second, () => leader.InRequestAsync(shop => leader.InWork(() => shop.AddOrderAsync("stale")))));

        (await database.ReadAsync()).ShouldBe(["seed", "second", "unfenced"]);

        static Task Capture(TaskCompletionSource<ExecutionContext> flow, CancellationToken token)
        {
            flow.TrySetResult(ExecutionContext.Capture()!);
            return Task.Delay(Timeout.Infinite, token);
        }

        static async Task RunAsync(TaskCompletionSource<ExecutionContext> flow, Func<Task> code)
        {
            ExecutionContext.Restore(await flow.Task.WaitAsync(Eventually.Deadline));
            await code();
        }
    }

    [Fact]
    public async Task A_strategy_that_retries_every_IOException_does_not_retry_the_refusal_of_ExecuteFenced()
    {
        await using Leader leader = await Leader.StartAsync(database, retry: true);
        await leader.SupersedeAsync();

        await Should.ThrowAsync<FenceRefusedException>(
            () => leader.InWorkAsync(shop => shop.Database.ExecuteFencedAsync(_ => shop.AddOrderAsync("stale"))));
    }

    [Fact]
    public async Task What_cannot_be_fenced_is_refused()
    {
        await using Leader leader = await Leader.StartAsync(database);

        await ShouldRefuseAsync("migrations cannot be fenced", leader.InWorkAsync(shop => shop.Database.MigrateAsync()));
        await ShouldRefuseAsync(
            "Shop is not fenced here",
            leader.InRequestAsync(shop => shop.Database.ExecuteFencedAsync(_ => shop.AddOrderAsync("request"))));

        static async Task ShouldRefuseAsync(string message, Task write) =>
            (await Should.ThrowAsync<InvalidOperationException>(write)).Message.ShouldContain(message);
    }

    [Theory]
    [InlineData("no context", "The election 'wrong' cannot fence Shop: it is not registered. Call services.AddDbContext<Shop>(...).")]
    [InlineData("no options", "Give it a constructor that passes DbContextOptions<WithoutOptions> to its base class.")]
    [InlineData("AddScoped", "Register it with services.AddDbContext<Unconfigured>() in place of AddScoped")]
    [InlineData("no fence", "has no fence for the election 'wrong'. Create it once: call migrationBuilder.CreateFence(\"wrong\")")]
    public async Task A_wrong_registration_stops_the_start_with_one_line_that_names_the_fix(string mistake, string message)
    {
        await database.ResetAsync();
        using IHost host = Leader.Build("wrong", election =>
        {
            if (mistake == "no options") election.FenceDbContext<WithoutOptions>().Services.AddDbContext<WithoutOptions>();
            else if (mistake == "AddScoped") election.FenceDbContext<Unconfigured>().Services.AddScoped<Unconfigured>();
            else election.FenceDbContext<Shop>();
            if (mistake == "no fence") Register(election.Services, "scoped");
        });

        Exception error = (await Record.ExceptionAsync(() => host.StartAsync())).ShouldNotBeNull();

        error.Message.ShouldContain(message);
        error.Message.ShouldNotContain("\n");
    }

    [Fact]
    public void Bad_arguments_are_refused_at_once()
    {
        LeaderElectionBuilder election = new ServiceCollection().AddLeaderElection("outbox");

        Should.Throw<ArgumentException>(() => election.FenceDbContext<Shop>(new() { Table = "a b" })).Message.ShouldContain("'a b'");
        Should.Throw<ArgumentException>(() => election.FenceDbContext<Shop>().FenceDbContext<Shop>()).Message
            .ShouldContain("call FenceDbContext once");
        Should.Throw<NotSupportedException>(() => new MigrationBuilder("Microsoft.EntityFrameworkCore.SqlServer").CreateFence("outbox"))
            .Message.ShouldContain("set SqlFenceOptions.Dialect to SqlDialect.SqlServer");
        Should.Throw<NotSupportedException>(() => new MigrationBuilder("Oracle").CreateFence("outbox"))
            .Message.ShouldContain("Oracle is not supported");
    }

    private void Register(IServiceCollection services, string kind) => _ = kind switch
    {
        "scoped" => services.AddDbContext<Shop>(options => database.Configure(options)),
        "pool" => services.AddDbContextPool<Shop>(options => database.Configure(options), poolSize: 1),
        "factory" => services.AddDbContextFactory<Shop>(options => database.Configure(options)),
        "pooled factory" => services.AddPooledDbContextFactory<Shop>(options => database.Configure(options), poolSize: 1),
        // As a test with WebApplicationFactory does.
        _ => services.AddDbContext<Shop>(options => options.UseNpgsql())
            .RemoveAll<IDbContextOptionsConfiguration<Shop>>()
            .AddDbContext<Shop>(options => database.Configure(options)),
    };

    private sealed class SelfConfigured(DbContextOptions<SelfConfigured> options, Database database) : TestContext(options)
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => database.Configure(optionsBuilder);
    }

    private sealed class Unconfigured(DbContextOptions<Unconfigured>? options = null) : TestContext(options)
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseSqlite("Data Source=:memory:");
    }

    private sealed class WithoutOptions : TestContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseSqlite("Data Source=:memory:");
    }
}
