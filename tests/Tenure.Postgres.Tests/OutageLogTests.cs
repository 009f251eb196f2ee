using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Contract;
using Xunit.Abstractions;

namespace Tenure.Postgres.Tests;

[Trait("Category", "All")]
public sealed class OutageLogTests(ITestOutputHelper output) : ElectionTestBase
{
    private const int Leaders = 36;

    private static readonly HashSet<string?> Failures =
    [
        "CampaignFailed", "RenewalFailed", "ReleaseFailed", "ObservationFailed", "ObservationGoesOn", "RecordUnreadable",
        "ScheduleUnreachable", "GroupUnseen",
    ];

    [SkippableFact]
    public async Task An_outage_of_one_lease_logs_each_loss_and_fewer_failures_than_there_are_leaders()
    {
        TimeSpan lease = TimeSpan.FromSeconds(TestRun.Choose(usual: 3, inLongRun: 10));
        await using PostgresServer server = await PostgresServer.StartAsync();
        using LineLog events = new(LogLevel.Information);
        int linesBeforeOutage = 0;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<ILoggerFactory>(events);
        for (int number = 0; number < Leaders; number++)
        {
            builder.Services.AddLeaderElection($"relay-{number}", options => options.LeaseDuration = lease)
                .UsePostgres(server.ConnectionString)
                .RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
        }

        using IHost host = builder.Build();
        await host.StartAsync();
        await LoggedForAllAsync("Elected");
        linesBeforeOutage = events.Lines.Count();

        await server.KillAsync();
        Stopwatch outage = Stopwatch.StartNew();
        await LoggedForAllAsync("Lost");
        await UntilAsync("the outage has lasted for a lease", () => Task.FromResult(outage.Elapsed >= lease));
        await server.ServeAsync();
        await LoggedForAllAsync("Elected");

        string?[] lines = [.. Names()];
        await host.StopAsync();
        output.WriteLine($"{lines.Length} lines: {string.Join(", ", lines.CountBy(name => name!))}");
        lines.ShouldContain("RenewalFailed");
        lines.Count(Failures.Contains).ShouldBeLessThan(Leaders);

        IEnumerable<string?> Names() => events.Lines.Skip(linesBeforeOutage).Select(line => line.Event.Name);

        Task LoggedForAllAsync(string name) =>
            UntilAsync(name, () => Task.FromResult(Names().Count(each => each == name) >= Leaders));
    }
}
