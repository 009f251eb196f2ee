using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Embedded.Tests.Deployments;

/// <summary>
/// A user's service, which takes its settings from the environment. It leads when it may, and increments a shared counter. It
/// prints both for <see cref="History"/>, with the times of the machine's monotonic clock. Its log goes to the standard error.
/// </summary>
internal static partial class ReplicaProgram
{
    public const string Verb = "be-a-replica";

    public const string TimeFormat = "HH:mm:ss.fff ";

    private static readonly TimeSpan LeaseSampleInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400);

    /// <summary>The monotonic clock, which all processes of the machine share.</summary>
    public static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    public static async Task<int> RunAsync()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddEnvironmentVariables();
        builder.Logging.AddFilter("Microsoft", LogLevel.Error)
            .AddSimpleConsole(format => (format.SingleLine, format.TimestampFormat, format.UseUtcTimestamp) = (true, TimeFormat, true))
            .AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Services.AddLeaderElection("work", options => Configure(options, builder.Configuration))
            .UseEmbedded(builder.Configuration.GetSection("Embedded"))
            .RunWhileLeader(LeadAsync);
        using IHost host = builder.Build();
        await host.StartAsync();
        CancellationToken stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        Task counting = CountAsync(host.Services.GetRequiredService<ILeaderElection>().OpenRecord("counter"), stopping);
        Task reporting = ReportHealthAsync(host.Services.GetRequiredService<HealthCheckService>(), stopping);
        Task shutdown = host.WaitForShutdownAsync();
        Task first = await Task.WhenAny(counting, reporting, shutdown);
        await (stopping.IsCancellationRequested ? shutdown : first);
        return 0;
    }

    private static void Configure(LeaderElectionOptions options, IConfiguration configuration)
    {
        options.CandidateId = configuration["Embedded:Name"]!;
        if (configuration.GetValue<bool>("DefaultSettings")) return;
        // A drill starts hundreds of processes, and waits for the lease of each leader on the store that it kills.
        options.WarmUp = false;
        options.LeaseDuration = TimeSpan.FromSeconds(4);
    }

    private static async Task LeadAsync(Leadership leadership, CancellationToken lost)
    {
        TimeSpan printed = TimeSpan.Zero;
        while (!lost.IsCancellationRequested)
        {
            // The clock is read first, so a pause between the two reads cannot lengthen the interval.
            TimeSpan now = Now, remaining = leadership.Remaining;
            if (remaining > TimeSpan.Zero && now + remaining > printed + LeaseSampleInterval / 10)
            {
                printed = now + remaining;
                Console.WriteLine($"holds {leadership.Token.Number} {now.Ticks} {printed.Ticks}");
            }

            await Task.Delay(LeaseSampleInterval, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Console.WriteLine($"ends {leadership.Token.Number} {Now.Ticks}");
    }

    private static async Task CountAsync(IVersionedObject counter, CancellationToken stopping)
    {
        // The random pause keeps one replica from losing each race for the counter.
        for (; ; await Task.Delay(Interval * (0.5 + Random.Shared.NextDouble()), stopping))
        {
            try
            {
                TimeSpan began = Now;
                VersionedContent? stored = await counter.ReadAsync(stopping);
                long value = stored is null ? 0 : long.Parse(stored.Content.Span);
                Console.WriteLine($"read {value} {began.Ticks}");
                if (await counter.TryWriteAsync(Encoding.UTF8.GetBytes($"{value + 1}"), stored?.Version, stopping) is not null)
                    Console.WriteLine($"wrote {value + 1} {Now.Ticks}");
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                // The write may have happened. Only a confirmed one must last.
            }
        }
    }

    private static async Task ReportHealthAsync(HealthCheckService checks, CancellationToken stopping)
    {
        for (string printed = ""; ; await Task.Delay(Interval, stopping))
        {
            HealthReportEntry health = (await checks.CheckHealthAsync(stopping)).Entries.Values.Single();
            string line = $"health {health.Status}: {Lag().Replace(health.Description ?? "", "")}";
            if (line != printed) Console.WriteLine(printed = line);
        }
    }

    [GeneratedRegex(@", lag \d+ ms")]
    private static partial Regex Lag();
}
