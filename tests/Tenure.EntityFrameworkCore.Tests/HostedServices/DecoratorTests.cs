using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.EntityFrameworkCore.Tests.HostedServices;

/// <summary>Nothing but one election may start a leader's hosted service.</summary>
public sealed class DecoratorTests
{
    private static readonly Dictionary<string, Action<TracedHost>> WrongHosts = new()
    {
        ["Scrutor"] = host => host.Run<Poller>(all => Decorate(all.AddHostedService<Poller>())),
        ["Scrutor, twice"] = host => host.Run<Poller>(all => Decorate(Decorate(all.AddHostedService<Poller>()))),
        ["Scrutor, also around the election"] = host => Decorate(host.Run<Poller>().Services.AddHostedService<Poller>()),
        ["Scrutor, around a singleton"] = host => host.Run<Poller>(all =>
            Decorate(all.AddSingleton<Poller>().AddHostedService(services => services.GetRequiredService<Poller>()))),
        ["a generic wrapper"] = host => host.Run<Poller>(all => all.AddHostedService(_ => new Wrapper<Poller>(new(host.Trace)))),
        ["a wrapper of the class"] = host => host.Run<Poller>(all => all.AddHostedService(_ => new Holder<Poller>(new(host.Trace)))),
        ["a list"] = host => host.Run<Poller>(all => all.AddHostedService(_ => new Holder<List<IHostedService>>([new Poller(host.Trace)]))),
        ["a delegate"] = host => host.Run<Poller>(all =>
            all.AddHostedService(_ => new Holder<Func<CancellationToken, Task>>(new Poller(host.Trace).StartAsync))),
        ["one singleton in two calls"] = host => host.Run<Poller>(all => all.AddSingleton<Poller>()).Run<Poller>(),
        ["one singleton in two elections"] = host =>
            host.Run<Poller>(all => all.AddSingleton<Poller>()).Services.AddLeaderElection("other").RunWhileLeader<Poller>(),
    };

    public static TheoryData<string> Names => [.. WrongHosts.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_host_is_refused_before_it_starts_any_service(string name)
    {
        await using TracedHost host = new();
        WrongHosts[name](host);

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldMatch("Poller is .* Remove ");
        host.Trace.ToString().ShouldBeEmpty();
    }

    [Fact]
    public async Task A_wrapper_that_gets_the_service_at_its_start_fails_the_hosts_start()
    {
        await using TracedHost host = new();
        host.Run<Looper>(all => all.AddSingleton<Looper>().AddHostedService<LateWrapper>());
        await using Leadership other = await host.TakeOverAsync();

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldContain("inside LateWrapper");
    }

    [Fact]
    public async Task A_service_that_only_uses_the_singleton_causes_a_warning()
    {
        await using TracedHost host = new();

        await host.Run<Poller>(all => all.AddSingleton<Poller>().AddHostedService<Watcher<Poller>>()).StartAsync();

        host.Warnings.Count(id => id == 552).ShouldBe(1);
    }

    [Fact]
    public async Task Two_elections_run_an_object_each()
    {
        await using TracedHost host = new();
        host.Run<Poller>(all => all.AddHostedService<Poller>()).Services.AddLeaderElection("other").RunWhileLeader<Poller>();

        await host.StartAsync();

        await host.Trace.WaitForAsync("start", count: 2);
        host.Warnings.ShouldContain(553);
    }

    [Fact]
    public async Task A_decorated_election_does_not_start_without_its_fence()
    {
        await using TracedHost host = new() { HasFence = false };
        Decorate(host.Run<Poller>().Services);

        await Should.ThrowAsync<FenceException>(host.StartAsync());
    }

    [Fact]
    public async Task A_decorated_election_lets_a_later_service_create_its_fence()
    {
        await using TracedHost host = new() { HasFence = false };
        Decorate(host.Run<Poller>().Services.AddHostedService<Migration>());

        await host.StartAsync();

        await host.Trace.WaitForAsync("start");
        host.Warnings.ShouldContain(555);
    }

    [Fact]
    public async Task A_decorated_election_stops_the_host_if_no_later_service_has_created_its_fence()
    {
        await using TracedHost host = new() { HasFence = false };
        Decorate(host.Run<Poller>().Services.AddHostedService<Looper>());

        await host.StartAsync();

        await Eventually.IsTrueAsync("it stops", () => host.Get<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        Environment.ExitCode = 0;
        (await host.CheckHealthAsync()).Status.ShouldBe(HealthStatus.Unhealthy);
        host.Trace.CountOf("poller").ShouldBe(0);
    }

    private static IServiceCollection Decorate(IServiceCollection services) => services.Decorate<IHostedService, Decorator>();

    private class Idle : IHostedService
    {
        public virtual Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Holder<T>(T held) : Idle
    {
        public T Held => held;
    }

    private sealed class Watcher<T>(T watched) : Idle
        where T : IHostedService
    {
        public T Watched => watched;
    }

    private sealed class Wrapper<T>(T inner) : Idle
        where T : IHostedService
    {
        public override Task StartAsync(CancellationToken cancellationToken) => inner.StartAsync(cancellationToken);
    }

    private sealed class LateWrapper(IServiceProvider services) : Idle
    {
        private Looper? _inner;

        public override Task StartAsync(CancellationToken cancellationToken) =>
            (_inner ??= services.GetRequiredService<Looper>()).StartAsync(cancellationToken);
    }

    private sealed class Migration(Shop shop) : Idle
    {
        public override Task StartAsync(CancellationToken cancellationToken) =>
            shop.Database.CreateFenceAsync("work", cancellationToken: cancellationToken);
    }
}
