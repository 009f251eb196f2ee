using System.Collections.Concurrent;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Spreads seeds over the lanes of one server.</summary>
internal static class Search
{
    public const string SeedsVariable = "TENURE_APPLICATIONS";

    /// <summary>Null in the usual run.</summary>
    public static IEnumerable<int>? ChosenSeeds()
    {
        if (Environment.GetEnvironmentVariable(SeedsVariable) is not { } range) return null;
        int[] ends = [.. range.Split("..").Select(end => int.TryParse(end, out int seed) ? seed : 0)];
        bool isRange = ends.Length <= 2 && ends[0] > 0 && ends[0] <= ends[^1];
        isRange.ShouldBeTrue($"Set {SeedsVariable} to a seed, or a range like 1..9.");
        return Enumerable.Range(ends[0], ends[^1] - ends[0] + 1);
    }

    public static async Task RunAsync(
        Engine engine, int[] seeds, Func<Lane, Place, Task> create, Func<Lane, int, Task> run, Func<Task<Server>>? start = null)
    {
        Skip.If(seeds.Length == 0, "No seed is for this engine.");
        ConcurrentQueue<int> pending = new(seeds);
        await using Server server = await (start?.Invoke() ?? Server.StartAsync(engine));

        // A lane mostly waits, but it is worth its databases only for many trials.
        int lanes = Math.Min(1 + (seeds.Length / 50), 6);
        await Task.WhenAll(Enumerable.Range(1, lanes).Select(number => Task.Run(async () =>
        {
            await using Lane lane = new(server, $"lane{number}");
            foreach (Place place in Server.PlacesOf(engine)) await create(lane, place);
            while (pending.TryDequeue(out int seed)) await run(lane, seed);
        })));
    }
}
