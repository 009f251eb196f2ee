using Microsoft.Extensions.Hosting;
using Tenure.EntityFrameworkCore.Tests.HostedServices;

namespace Tenure.EntityFrameworkCore.Tests.Parity;

// Ways to register a hosted service.
public sealed partial class ParityTests
{
    private static readonly Dictionary<string, HostingRow> HostingRows = new()
    {
        ["a class"] = HostingRow.Of<DisposablePoller>(),
        ["a BackgroundService"] = HostingRow.Of<Looper>(),
        ["a BackgroundService that finishes"] = HostingRow.Of<OneShot>(),
        ["asynchronous disposal"] = HostingRow.Of<AsyncPoller>(),
        ["lifecycle methods"] = HostingRow.Of<Phased>() with { Until = "started" },
        ["a stop that throws"] = HostingRow.Of<FailsToStop>() with { Until = "started" },
        ["a transient"] = new(host => host.Run<DisposablePoller>(all => all.AddTransient<IHostedService, DisposablePoller>())),
        ["a factory"] = new(host => host.Run<DisposablePoller>(all => all.AddHostedService(_ => new DisposablePoller(host.Trace)))),
        ["an instance"] = new(host =>
            host.Run<DisposablePoller>(all => all.AddSingleton<IHostedService>(new DisposablePoller(host.Trace)))),
        ["a forwarded singleton"] = new(host => host.Run<Poller>(all =>
            all.AddSingleton<Poller>().AddHostedService(services => services.GetRequiredService<Poller>()))),
        ["a forwarded keyed singleton"] = new(host => host.Run<Poller>(all =>
            all.AddKeyedSingleton<Poller>("key").AddHostedService(services => services.GetRequiredKeyedService<Poller>("key")))),
        ["a disposable singleton behind an interface"] = new(host => host.Run<DisposablePoller>(all => all
            .AddSingleton<IPoller, DisposablePoller>()
            .AddHostedService(services => (DisposablePoller)services.GetRequiredService<IPoller>()))),
        ["a factory beside a singleton"] = new(host =>
            host.Run<Poller>(all => all.AddSingleton<Poller>().AddHostedService(_ => new Poller(host.Trace, "mails")))),
        ["a class beside a singleton"] = new(host =>
            host.Run<Poller>(all => all.AddSingleton(new Poller(host.Trace, "shared")).AddHostedService<Poller>()))
        {
            Difference = new("The container's object of the class runs.", "start shared1, stop shared1"),
        },
        ["AddHostedService twice"] = new(host => host.Run<Poller>(all => all.AddHostedService<Poller>().AddHostedService<Poller>())),
        ["two factories"] = new(host => host.Run<Poller>(all => AddPollers(all, host.Trace)), Until: "start mails"),
        ["two factories and two calls"] = new(
            host => host.Run<Poller>(all => AddPollers(all, host.Trace)).Run<Poller>(), Until: "start mails"),
        ["two instances, each with its call"] = new(
            host => host.Run<Poller>(all => all.AddSingleton<IHostedService>(new Poller(host.Trace)))
                .Run<Poller>(all => all.AddSingleton<IHostedService>(new Poller(host.Trace, "mails"))),
            Until: "start mails"),
        ["the order of the phases"] = new(
            host => host.Run<Poller>(all => all.AddHostedService<Poller>()).Run<Phased>(all => all
                .AddHostedService<Phased>().AddSingleton<IHostedService>(new Phased(host.Trace, "last"))),
            Until: "started last"),
        ["a wrapper"] = new(host => host.Run<Decorator>(all => all.AddHostedService(_ => new Decorator(new Poller(host.Trace))))),
        ["a later decorator"] = new(host => host.Run<Poller>(all => all.AddHostedService<Poller>())
            .Services.Decorate<IHostedService, Decorator>().Decorate<IHostedService, Decorator>()),
        ["Autofac"] = new(host => host.UseAutofac().Run<DisposablePoller>(all => all.AddHostedService<DisposablePoller>())),
        ["an earlier service of every replica"] = new(
            host => host.Run<Looper>(all => all.AddHostedService<Poller>().AddHostedService<Looper>()), Until: "start looper"),
        ["a later service of every replica"] = new(
            host => host.Run<Poller>(all => all.AddHostedService<Poller>())
                .Services.AddSingleton<IHostedService>(new Decorator(new Phased(host.Trace, "bus"))),
            Until: "start poller")
        {
            Difference = new("The leader's services start last.", "start bus1, start poller1, stop poller1, stop bus1"),
        },
    };

    public static TheoryData<string> HostingNames => [.. HostingRows.Keys];

    [Theory]
    [MemberData(nameof(HostingNames))]
    public Task A_hosted_service_runs_on_the_leader_as_in_a_plain_host(string name) => CompareHostsAsync(HostingRows[name]);

    private static void AddPollers(IServiceCollection services, ServiceTrace trace) => services
        .AddSingleton<IHostedService, Poller>(_ => new(trace)).AddSingleton<IHostedService, Poller>(_ => new(trace, "mails"));

    private static async Task CompareHostsAsync(HostingRow row)
    {
        string plain = await TraceAsync(new(hasTenure: false));
        string fenced = await TraceAsync(new(hasTenure: true));

        fenced.ShouldBe(row.Difference?.WithTenure ?? plain);
        if (row.Difference is not null) plain.ShouldNotBe(fenced, row.Difference.Reason);

        async Task<string> TraceAsync(TracedHost host)
        {
            await using (host)
            {
                row.Register(host);
                await host.StartAsync();
                await host.Trace.WaitForAsync(row.Until);
            }

            return host.Trace.ToString();
        }
    }

    private sealed record TraceDifference(string Reason, string WithTenure);

    /// <summary>A host that runs until its trace has a text, and then stops.</summary>
    private sealed record HostingRow(Action<TracedHost> Register, string Until = "start")
    {
        public TraceDifference? Difference { get; init; }

        public static HostingRow Of<TService>()
            where TService : class, IHostedService => new(host => host.Run<TService>(all => all.AddHostedService<TService>()));
    }
}
