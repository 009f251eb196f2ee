using System.Net;
using System.Text;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Manual.Tests;

/// <summary>Runs the examples of docs/library/fast-takeover.md unchanged, and the same option of <c>AddLeaderElection</c>.</summary>
public sealed class FastTakeoverPageTests
{
    private static readonly ManualPage Page = new("docs/library/fast-takeover.md");

    [Fact]
    public void The_example_is_the_code_of_this_test() => Page.ShouldHaveItsCodeInThisFile();

    [Fact]
    public void The_option_of_an_application_reaches_each_of_its_elections()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);

        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<OutboxRelay>("outbox")
            .ConfigureElections(election => election.Configure(options => options.FastTakeover = true));

        OptionsOf(builder, "shop").FastTakeover.ShouldBeTrue();
        OptionsOf(builder, "outbox").FastTakeover.ShouldBeTrue();
    }

    [Fact]
    public void The_port_of_an_application_turns_the_option_on()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);

        builder.Services.AddTenure<ShopContext>("shop").ConfigureElections(election =>
            election.Configure(options => options.FastTakeoverEndpoint = IPEndPoint.Parse("0.0.0.0:7400")));

        OptionsOf(builder, "shop").FastTakeover.ShouldBeTrue();
    }

    [SkippableFact]
    public async Task The_leader_publishes_its_beacon()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        string connectionString = server.ConnectionString;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(connectionString));

        builder.Services.AddLeaderElection("outbox", options => options.FastTakeover = true)
            .UsePostgres(connectionString)
            .FenceDbContext<ShopContext>()
            .RunWhileLeader<OutboxRelay>();
        builder.Services.Configure<LeaderElectionOptions>(
            "outbox", options => options.FastTakeoverEndpoint = new(IPAddress.Loopback, 0));
        using IHost host = builder.Build();
        await using (AsyncServiceScope scope = host.Services.CreateAsyncScope())
            await scope.ServiceProvider.GetRequiredService<ShopContext>().Database.CreateFenceAsync("outbox");
        await host.StartAsync();

        IVersionedObject record = host.Services.GetRequiredService<ILeaderElection>().OpenRecord("tenure-beacon");
        VersionedContent published = await Eventually.HasAsync("the beacon is published", record.ReadAsync);
        await host.StopAsync();
        Encoding.UTF8.GetString(published.Content.Span).ShouldContain("\"endpoints\":[\"127.0.0.1:");
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("false", false)]
    public void The_endpoint_turns_the_option_on_unless_that_is_set(string? option, bool isOn)
    {
        using MemoryStream json = new(Encoding.UTF8.GetBytes("""{ "Election": { "FastTakeoverEndpoint": "0.0.0.0:7400" } }"""));
        IConfiguration section = new ConfigurationBuilder().AddJsonStream(json).Build().GetSection("Election");
        if (option is not null) section["FastTakeover"] = option;
        ServiceCollection services = [];
        services.AddLeaderElection("outbox").Configure(section);
        using ServiceProvider provider = services.BuildServiceProvider();

        LeaderElectionOptions options = provider.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get("outbox");

        options.FastTakeover.ShouldBe(isOn);
        options.FastTakeoverEndpoint.ShouldBe(new IPEndPoint(IPAddress.Any, 7400));
    }

    private static LeaderElectionOptions OptionsOf(HostApplicationBuilder builder, string election)
    {
        using ServiceProvider services = builder.Services.BuildServiceProvider();
        return services.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get(election);
    }

    private sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options);

    private sealed class OutboxRelay : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.Delay(Timeout.Infinite, stoppingToken);
    }
}
