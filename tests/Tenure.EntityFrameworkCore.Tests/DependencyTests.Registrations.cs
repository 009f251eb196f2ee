using Autofac.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.EntityFrameworkCore.Tests;

// Registrations with factories, lists and keys.
public sealed partial class DependencyTests
{
    private interface IHandler;

    [Fact]
    public async Task A_scoped_context_from_a_factory_writes_on_a_thread_that_an_earlier_leadership_has_started()
    {
        await using Leader leader = await StartAsync(election =>
            election.Services.AddScoped(services => services.GetRequiredService<IDbContextFactory<Shop>>().CreateDbContext()));
        using LeaderElection elsewhere = LeaderElection.CreateInMemory(leader.Election, new InMemoryElections());
        Leadership earlier = await elsewhere.CampaignAsync();
        await earlier.ResignAsync();

        using (earlier.Enter()) await leader.WorkServices.GetRequiredService<Shop>().AddOrderAsync("leader");

        (await database.ReadAsync()).ShouldBe(["seed", "leader"]);
    }

    [Fact]
    public async Task A_pooled_context_is_fenced_in_a_list_that_has_a_singleton()
    {
        await using Leader leader = await Leader.StartAsync(database, election => election.FenceDbContext<Shop>().Services
            .AddDbContextPool<Shop>(options => database.Configure(options))
            .AddSingleton<IHandler, IdleHandler>().AddScoped<IHandler, Handler<Shop>>());
        Shop shop = leader.WorkServices.GetServices<IHandler>().OfType<Handler<Shop>>().Single().Value;

        await leader.SupersedeAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => shop.AddOrderAsync("stale"));
    }

    [Fact]
    public async Task The_services_of_all_keys_share_the_context_of_their_scope()
    {
        await using Leader leader = await StartAsync(election => election.Services.AddKeyedScoped<IHandler, Handler<Shop>>("orders"));

        leader.WorkServices.GetKeyedServices<IHandler>(KeyedService.AnyKey).Cast<Handler<Shop>>().Single().Value
            .ShouldBeSameAs(leader.WorkServices.GetRequiredService<Shop>());
    }

    [Fact]
    public async Task A_leadership_does_not_take_a_shared_singleton_for_its_own()
    {
        await using Leader leader = await StartAsync(election => election.CreatePerLeadership<IHandler>().Services
            .AddSingleton<IdleHandler>().AddSingleton<IHandler>(services => services.GetRequiredService<IdleHandler>()));

        Should.Throw<InvalidOperationException>(leader.WorkServices.GetRequiredService<IHandler>).Message
            .ShouldContain("Add CreatePerLeadership<IdleHandler>");
    }

    [Fact]
    public async Task A_host_does_not_start_if_nothing_would_start_a_service_that_is_created_per_leadership()
    {
        using IHost host = Leader.Build("shop", election => election.CreatePerLeadership<HostedQueue>()
            .RunWhileLeader((_, _, lost) => Task.Delay(Timeout.Infinite, lost))
            .Services.AddSingleton<HostedQueue>().AddHostedService(services => services.GetRequiredService<HostedQueue>()));

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldContain("nothing would start");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_shared_http_handler_writes_for_its_caller(bool isPooled)
    {
        await using Leader leader = await StartAsync(
            election => election.Services.AddTransient<Recorder>().AddHttpClient("bank").AddHttpMessageHandler<Recorder>(), isPooled);
        await leader.InWork(() => CallAsync(leader.WorkServices, "leader"));
        await leader.SupersedeAsync();

        await CallAsync(leader.Services, "request");
        await Should.ThrowAsync<FenceRefusedException>(() => leader.InWork(() => CallAsync(leader.WorkServices, "stale")));

        (await database.ReadAsync()).ShouldBe(["seed", "leader", "request"]);

        static Task CallAsync(IServiceProvider services, string text) =>
            services.GetRequiredService<IHttpClientFactory>().CreateClient("bank").GetAsync($"http://127.0.0.1/{text}");
    }

    [Fact]
    public async Task With_Autofac_the_works_provider_has_a_lifetime_scope_and_carries_the_leadership()
    {
        await using Leader leader = await Leader.StartAsync(
            database,
            election => election.FenceDbContext<Shop>().Services.AddDbContext<Shop>(options => database.Configure(options)),
            host => host.ConfigureContainer(new AutofacServiceProviderFactory()));
        await using Autofac.ILifetimeScope scope = leader.WorkServices.GetAutofacRoot().BeginLifetimeScope();
        Shop ofAutofac = leader.InWork(() => Autofac.ResolutionExtensions.Resolve<Shop>(scope));
        await ofAutofac.AddOrderAsync("leader");

        await leader.SupersedeAsync();

        await Should.ThrowAsync<FenceRefusedException>(() => ofAutofac.AddOrderAsync("stale"));
        await Should.ThrowAsync<FenceRefusedException>(() => leader.WorkServices.GetRequiredService<Shop>().AddOrderAsync("stale"));
    }

    [Fact]
    public async Task With_Autofac_a_job_and_a_partition_get_its_provider_too()
    {
        await using TracedHost host = new();
        host.UseAutofac().Election.Services.AddTenure<Shop>("shop").AddJob<AutofacUser>("job", "* * * * * *", (job, _) => job.TickAsync());
        host.Services.AddLeaderElection("group").RunForEachPartition<AutofacUser>(1);

        await host.StartAsync();

        await host.Trace.WaitForAsync("tick");
        await host.Trace.WaitForAsync("partition");
    }

    [Fact]
    public void With_Autofac_the_host_finds_its_registrations_and_the_only_job()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.ConfigureContainer(new AutofacServiceProviderFactory());
        builder.Services.AddDbContext<Shop>(options => database.Configure(options)).UseInMemoryElections()
            .AddTenure<Shop>("shop").AddJob<Shop>("job", Schedule.Never, (_, _) => Task.CompletedTask);
        using IHost host = builder.Build();

        Registration.AllIn(host.Services).ShouldHaveSingleItem();
        host.Services.GetRequiredService<JobSet>().Name.ShouldBe("shop");
        host.Services.GetRequiredService<ScheduledJob>().Name.ShouldBe("job");
    }

    private sealed class AutofacUser(IServiceProvider services) : IPartitionWork
    {
        private readonly ServiceTrace _trace = Autofac.ResolutionExtensions.Resolve<ServiceTrace>(services.GetAutofacRoot());

        public Task TickAsync() => _trace.AddAsync("tick");

        public Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost) => _trace.AddAsync("partition");
    }

    /// <summary>It responds by itself, so nothing is sent.</summary>
    private sealed class Recorder(Shop shop) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await shop.AddOrderAsync(request.RequestUri!.Segments[^1]);
            return new();
        }
    }

    private sealed class IdleHandler : IHandler;

    private sealed record Handler<T>(T Value) : IHandler;

    private sealed class HostedQueue : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
