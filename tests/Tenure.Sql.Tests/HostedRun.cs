using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Sql.Tests;

/// <summary>Lets a test call a fence from one run of a hosted job.</summary>
internal static class HostedRun
{
    public static async Task AroundAsync(Tick tick, Func<Tick, Task> work)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddLeaderElection(tick.Job).RunOnSchedule(Schedule.Never, (_, own, _, _) => work(own)).Services.AddWorkTester();
        using IHost host = builder.Build();
        await host.Services.GetRequiredService<WorkTester>().RunJobAsync(tick);
    }
}
