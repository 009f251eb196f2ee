using System.Threading.Channels;
using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>What the host gives to a work carries its leadership. A test's own thread has none, like that of a callback.</summary>
public sealed partial class DependencyTests(SqliteDatabase database) : IClassFixture<SqliteDatabase>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_dependency_of_the_work_is_fenced_in_a_callback_and_none_of_a_request(bool isPooled)
    {
        await using Leader leader = await StartAsync(
            election => election.Services.AddScoped(typeof(Holder<>)).AddTransient<Sources>()
                .AddScoped<Func<Shop>>(services => services.GetRequiredService<IDbContextFactory<Shop>>().CreateDbContext),
            isPooled);
        await using AsyncServiceScope request = leader.Services.CreateAsyncScope();

        foreach (Shop shop in ContextsOf(leader.WorkServices)) await shop.Database.ExecuteFencedAsync(_ => shop.AddOrderAsync("leader"));
        await leader.SupersedeAsync();
        foreach (Shop shop in ContextsOf(leader.WorkServices))
            await Should.ThrowAsync<FenceRefusedException>(() => shop.AddOrderAsync("stale"));
        foreach (Shop shop in ContextsOf(request.ServiceProvider)) await shop.AddOrderAsync("request");

        (await database.ReadAsync()).CountBy(text => text).ShouldBe([new("seed", 1), new("leader", 6), new("request", 6)]);
        leader.Warnings.ShouldBeEmpty();

        static Shop[] ContextsOf(IServiceProvider services) =>
            services.GetRequiredService<Holder<IEnumerable<Holder<Sources>>>>().Value.Single().Value.CreateContexts();
    }

    [Fact]
    public async Task Options_that_the_work_has_derived_are_fenced_but_do_not_affect_requests_from_a_cache()
    {
        await using Leader leader = await StartAsync(_ => { });
        DbContextOptions<Shop> cached = new DbContextOptionsBuilder<Shop>(leader.WorkServices.GetRequiredService<DbContextOptions<Shop>>())
            .UseQueryTrackingBehavior(QueryTrackingBehavior.NoTracking).Options;
        await using Shop ofWork = new(cached), ofRequest = new(cached);
        await leader.SupersedeAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => ofWork.AddOrderAsync("stale"));
        await ofRequest.AddOrderAsync("request");

        (await database.ReadAsync()).ShouldBe(["seed", "request"]);
    }

    [Fact]
    public async Task A_message_handler_writes_only_while_its_leadership_is_the_present_one()
    {
        await using Leader leader = await StartAsync(election => election.RunWhileLeader<Consumer>());
        Bus bus = leader.Services.GetRequiredService<Bus>();

        await bus.PublishAsync("leader");
        await leader.SupersedeAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => bus.PublishAsync("stale"));
        (await database.ReadAsync()).ShouldBe(["seed", "leader"]);
    }

    [Fact]
    public async Task A_handler_writes_on_a_thread_that_an_earlier_leadership_has_started()
    {
        await using Leader leader = await StartAsync(election => election.RunWhileLeader<Consumer>());
        using LeaderElection elsewhere = LeaderElection.CreateInMemory(leader.Election, new InMemoryElections());
        Leadership earlier = await elsewhere.CampaignAsync();
        await earlier.ResignAsync();

        using (earlier.Enter()) await leader.Services.GetRequiredService<Bus>().PublishAsync("leader");

        (await database.ReadAsync()).ShouldBe(["seed", "leader"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_loop_of_a_singleton_inherits_no_leadership(bool hasFactory)
    {
        await using Leader leader = await StartAsync(election => _ = hasFactory
            ? election.Services.AddScoped(typeof(Holder<>)).AddSingleton(services => ActivatorUtilities.CreateInstance<AuditLog>(services))
            : election.Services.AddScoped(typeof(Holder<>)).AddSingleton<AuditLog>());

        leader.InWork(leader.WorkServices.GetRequiredService<Holder<AuditLog>>);
        await leader.SupersedeAsync();
        await leader.Services.GetRequiredService<AuditLog>().WriteAsync("request");

        (await database.ReadAsync()).ShouldBe(["seed", "request"]);
    }

    [Fact]
    public async Task A_singleton_that_is_created_per_leadership_stays_fenced_and_requests_have_another()
    {
        await using Leader leader = await StartAsync(election =>
        {
            election.Services.AddSingleton<AuditLog>();
            election.CreatePerLeadership<AuditLog>();
        });
        AuditLog own = leader.WorkServices.GetRequiredService<AuditLog>();
        await using (AsyncServiceScope nested = leader.WorkServices.CreateAsyncScope())
            nested.ServiceProvider.GetRequiredService<AuditLog>().ShouldBeSameAs(own);

        await own.WriteAsync("leader");
        await leader.SupersedeAsync();
        await Should.ThrowAsync<FenceRefusedException>(() => own.WriteAsync("stale"));
        await leader.Services.GetRequiredService<AuditLog>().WriteAsync("request");
        await leader.Leadership.ResignAsync();

        await own.Loop.WaitAsync(Eventually.Deadline);
        (await database.ReadAsync()).ShouldBe(["seed", "leader", "request"]);
        leader.Warnings.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_work_that_is_a_singleton_can_enter_its_leadership_in_a_callback()
    {
        await using Leader leader =
            await StartAsync(election => election.RunWhileLeader<SharedConsumer>().Services.AddSingleton<SharedConsumer>());
        await leader.SupersedeAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => leader.Services.GetRequiredService<Bus>().PublishAsync("stale"));
        await leader.Services.GetRequiredService<SharedConsumer>().StoreAsync("request");

        (await database.ReadAsync()).ShouldBe(["seed", "request"]);
    }

    [Fact]
    public async Task With_another_container_the_direct_dependencies_are_fenced_in_a_callback()
    {
        await using Leader leader = await Leader.StartAsync(
            database,
            election => election.FenceDbContext<Shop>().RunWhileLeader<Consumer>().Services.AddSingleton<Bus>()
                .AddDbContextFactory<Shop>(options => database.Configure(options)),
            host => host.ConfigureContainer(new Autofac.Extensions.DependencyInjection.AutofacServiceProviderFactory()));
        await leader.SupersedeAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => leader.Services.GetRequiredService<Bus>().PublishAsync("stale"));
    }

    private Task<Leader> StartAsync(Action<LeaderElectionBuilder> add, bool isPooled = false) => Leader.StartAsync(database, election =>
    {
        IServiceCollection services = election.FenceDbContext<Shop>().Services.AddSingleton<Bus>();
        if (isPooled) services.AddPooledDbContextFactory<Shop>(options => database.Configure(options));
        else services.AddDbContextFactory<Shop>(options => database.Configure(options));
        add(election);
    });

    private sealed record Holder<T>(T Value);

    private sealed class Sources(
        IDbContextFactory<Shop> factory, IServiceScopeFactory scopes, IServiceProvider provider, DbContextOptions<Shop> options)
    {
        public Shop[] CreateContexts() =>
        [
            factory.CreateDbContext(),
            scopes.CreateScope().ServiceProvider.GetRequiredService<Shop>(),
            provider.GetRequiredService<Shop>(),
            provider.CreateScope().ServiceProvider.CreateScope().ServiceProvider.GetRequiredService<Shop>(),
            provider.GetRequiredService<Func<Shop>>()(),
            new Shop(options),
        ];
    }

    /// <summary>A stand-in for the client of a message broker, which calls its handler on the publisher's thread.</summary>
    private sealed class Bus
    {
        private readonly TaskCompletionSource<Func<string, Task>> _handler = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task ConsumeAsync(Func<string, Task> handler, CancellationToken cancellationToken)
        {
            _handler.TrySetResult(handler);
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }

        public async Task PublishAsync(string text) => await (await _handler.Task.WaitAsync(Eventually.Deadline))(text);
    }

    private sealed class AuditLog : IDisposable
    {
        private readonly Channel<(string, TaskCompletionSource<Task>)> _entries =
            Channel.CreateUnbounded<(string, TaskCompletionSource<Task>)>();

        public AuditLog(IServiceScopeFactory scopes) => Loop = Task.Run(async () =>
        {
            await foreach ((string text, TaskCompletionSource<Task> written) in _entries.Reader.ReadAllAsync())
                written.SetResult(scopes.CreateScope().ServiceProvider.GetRequiredService<Shop>().AddOrderAsync(text));
        });

        public Task Loop { get; }

        public Task WriteAsync(string text)
        {
            TaskCompletionSource<Task> written = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _entries.Writer.TryWrite((text, written));
            return written.Task.Unwrap().WaitAsync(Eventually.Deadline);
        }

        public void Dispose() => _entries.Writer.TryComplete();
    }

    private sealed class SharedConsumer(Bus bus, IDbContextFactory<Shop> shops) : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost) => bus.ConsumeAsync(async text =>
        {
            using (leadership.Enter()) await StoreAsync(text);
        }, lost);

        public async Task StoreAsync(string text)
        {
            await using Shop shop = await shops.CreateDbContextAsync();
            await shop.AddOrderAsync(text);
        }
    }

#pragma warning disable IDE0040 // On the page, the class is not nested.
    sealed class Consumer(Bus bus, IDbContextFactory<Shop> shops) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => bus.ConsumeAsync(async text =>
        {
            await using Shop shop = await shops.CreateDbContextAsync(stoppingToken);
            shop.Add(new Order { Text = text });
            await shop.SaveChangesAsync(stoppingToken);   // fenced, although the bus calls this on its own thread
        }, stoppingToken);
    }
}
