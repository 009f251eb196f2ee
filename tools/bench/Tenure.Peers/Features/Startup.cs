using Microsoft.Extensions.Hosting;
using Tenure.Peers.Jobs;

namespace Tenure.Peers.Features;

/// <summary>Times the start of a deployment whose seeds all have a new version. Without Tenure, they run before the host.</summary>
internal static class Startup
{
    public static async Task<Times> MeasureAsync(Database database, int steps)
    {
        string[] seeds = new Workload(steps).Names();

        // The previous deployment creates Tenure's tables.
        await (await StartAsync(version: "1")).StopAsync();
        double without = await Times.OfAsync(async () =>
        {
            IHost host = database.BuildPlain();
            foreach (string seed in seeds) await Shop.RunJobAsync(host.Services, seed, DateTimeOffset.UtcNow);
            await host.StartAsync();
        });
        double with = await Times.OfAsync(() => StartAsync(version: "2"));
        await database.ExpectRowsAsync(3 * steps * Shop.RowsOfJob);
        return new(without, with);

        async Task<IHost> StartAsync(string version)
        {
            IHost host = database.BuildWithTenure(shop =>
            {
                foreach (string seed in seeds)
                    shop.SeedAtStartup<Shop>(seed, version, (seeder, _) => seeder.SaveRowsAsync(seed, DateTimeOffset.UtcNow));
            });
            await database.WaitAsync(host.StartAsync());
            return host;
        }
    }
}
