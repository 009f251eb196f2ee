using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Peers.Ticks;

/// <summary>A replica with a fast takeover and one job, which prints the timestamp of its first line and kills the process.</summary>
internal static class CrashingReplica
{
    public const string Set = "job set", Single = "RunOnSchedule";

    public static async Task<int> RunAsync(string kind, string job, string cron, string postgres)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        LeaderElectionBuilder election = kind == Set
            ? builder.Services.AddJobs($"set-{job}").Add(job, cron, Crash, Configure)
            : builder.Services.AddLeaderElection(job).RunOnSchedule(cron, Crash, Configure);
        election.UsePostgres(postgres).Configure(options => options.FastTakeoverEndpoint = new(IPAddress.Loopback, 0));
        await builder.Build().RunAsync();
        return 0;
    }

    private static void Configure(ScheduleOptions options) => options.Attempts = 3;

    private static Task Crash(IServiceProvider services, Tick tick, Leadership leadership, CancellationToken lost)
    {
        Console.WriteLine(Stopwatch.GetTimestamp());
        Processes.Raise(Signal.Kill);
        return Task.CompletedTask;
    }
}
