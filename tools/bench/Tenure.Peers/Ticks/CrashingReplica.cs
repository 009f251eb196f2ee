using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Peers.Ticks;

/// <summary>A replica with a fast takeover and one job, which prints the timestamp of its first line and kills the process.</summary>
internal static class CrashingReplica
{
    public static async Task<int> RunAsync(string job, string cron, string postgres)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddTenure($"set-{job}")
            .WithoutDatabase(election => election
                .UsePostgres(postgres)
                .Configure(options => options.FastTakeoverEndpoint = new(IPAddress.Loopback, 0)))
            .AddJob<IServiceProvider>(job, cron, (_, _) => Crash());
        await builder.Build().RunAsync();
        return 0;
    }

    private static Task Crash()
    {
        Console.WriteLine(Stopwatch.GetTimestamp());
        Processes.Raise(Signal.Kill);
        return Task.CompletedTask;
    }
}
