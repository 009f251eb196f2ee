using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Sql.Tests;

/// <summary>Lets a test call a fence from one run of a hosted job.</summary>
internal static class HostedRun
{
    public static async Task AroundAsync(Tick tick, Func<Tick, Task> work)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddWorkTester().AddTenure("shop").WithoutDatabase(election => election.UseInMemory())
            .AddJob<IServiceProvider>(tick.Job, Schedule.Never, (_, own, _) => work(own));
        using IHost host = builder.Build();
        await host.Services.GetRequiredService<WorkTester>().RunJobAsync(tick);
    }
}
