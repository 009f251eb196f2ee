using Tenure.Peers.Jobs;
using static Tenure.Peers.Markdown;

namespace Tenure.Peers.Features;

/// <summary>
/// Times each feature through <c>AddTenure</c>, beside the same code without Tenure. All runs share this process, and follow one
/// that does not count, so the figures leave out most compilation. Each run has a new database.
/// </summary>
internal static class FeatureComparison
{
    public static OrderedDictionary<string, Feature> Features { get; } = new()
    {
        ["jobs"] = new("`AddTenantJob`", 100, "tenant", (database, size) => TenantWork.JobsAsync(database, size, isAtomic: false)),
        ["atomic"] = new("`AddAtomicTenantJob`", 100, "tenant", (database, size) => TenantWork.JobsAsync(database, size, isAtomic: true)),
        ["loops"] = new("`RunForEachTenant`", 100, "tenant", TenantWork.LoopsAsync),
        ["save"] = new("a fenced `SaveChanges`", 1, "row", FencedWrites.SaveAsync),
        ["dapper"] = new("a fenced write with Dapper", 1, "row", FencedWrites.DapperAsync),
        ["transaction"] = new("a fenced transaction", 1, "statement", FencedWrites.TransactionAsync),
        ["startup"] = new("a start with `SeedAtStartup`", 1, "step", Startup.MeasureAsync),
        ["forwarding"] = new("a request to `RequireLeader` through a follower", 10, "kilobyte", Forwarding.MeasureAsync),
    };

    public static async Task RunAsync(Servers servers, FeatureSettings settings, CancellationToken cancellationToken)
    {
        Dictionary<string, JobServer?> started = [];
        foreach (string kind in settings.Databases.Distinct())
        {
            JobSettings server = new(Parts: []) { UsesMariaDb = kind == Database.MariaDb };
            started[kind] = kind == Database.Sqlite ? null : await servers.StartForJobsAsync(server, cancellationToken);
        }

        // Each row is printed when it is known, so that a failure loses no earlier one.
        Console.Write(Table(
            $"Milliseconds, as medians of {settings.Runs} runs:",
            ["feature", "database", "size", "without Tenure", "with Tenure", "ratio"],
            rows: []));
        foreach (Feature feature in settings.Features.Select(name => Features[name]))
        {
            int[] sizes = settings.Size is { } only ? [only] : [feature.SmallSize, 10 * feature.SmallSize];
            foreach (JobServer? server in started.Values)
            {
                await MeasureAsync(feature, server, sizes[0]);
                foreach (int size in sizes)
                {
                    List<Times> runs = [];
                    while (runs.Count < settings.Runs) runs.Add(await MeasureAsync(feature, server, size));
                    Console.WriteLine(Row(feature, Database.NameOf(server), size, Times.MedianOf(runs)));
                }
            }
        }

        async Task<Times> MeasureAsync(Feature feature, JobServer? server, int size)
        {
            await using Database database = await Database.CreateAsync(server, servers.Folder, cancellationToken);
            return await feature.MeasureAsync(database, size);
        }
    }

    private static string Row(Feature feature, string database, int size, Times times) =>
        $"| {feature.Title} | {database} | {size:N0} {feature.Unit}{(size == 1 ? "" : "s")} "
        + $"| {Format(times.Without)} | {Format(times.With)} | {times.With / times.Without:0.00} |";

    private static string Format(double milliseconds) => milliseconds.ToString(milliseconds < 10 ? "0.00" : "N0");

    internal sealed record Feature(string Title, int SmallSize, string Unit, Func<Database, int, Task<Times>> MeasureAsync);
}
