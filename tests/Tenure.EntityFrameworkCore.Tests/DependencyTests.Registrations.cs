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
    public async Task A_pooled_context_causes_no_warning()
    {
        await using Leader leader = await Leader.StartAsync(database, election =>
            election.FenceDbContext<Shop>().Services.AddDbContextPool<Shop>(options => database.Configure(options)));

        leader.WorkServices.GetRequiredService<Shop>();

        leader.Warnings.ShouldBeEmpty();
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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_singleton_is_named_although_its_factory_passes_what_is_not_registered(bool takesDelegate)
    {
        await using Leader leader = await StartAsync(election => election.Services.AddTransient<Sources>()
            .AddSingleton<IHandler>(services => takesDelegate
                ? new Handler<Func<Shop>>(services.GetRequiredService<IDbContextFactory<Shop>>().CreateDbContext)
                : new BatchHandler(services.GetRequiredService<Sources>(), Size: 100)));

        leader.WorkServices.GetRequiredService<IHandler>();

        leader.Warnings.ShouldHaveSingleItem().ShouldContain("the singleton IHandler");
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

    private sealed class IdleHandler : IHandler;

    private sealed record Handler<T>(T Value) : IHandler;

    private sealed record BatchHandler(Sources Sources, int Size) : IHandler;

    private sealed class HostedQueue : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
