using System.Collections.Concurrent;

namespace Tenure.Embedded.Tests.Deployments;

/// <summary>Runs chains of deployments, each on a cluster of its own. A chain ends with its first failure.</summary>
internal static class Drill
{
    public const string Verb = "drill-deployments";

    public const int ChainLength = 10;

    /// <summary>Returns the number of chains that have failed. Each chain has the next seed.</summary>
    public static async Task<int> RunAsync(int deployments, int firstSeed, int atOnce, Action<string> print)
    {
        ConcurrentBag<(Chain Chain, History History, bool HasFailed)> results = [];
        await Parallel.ForEachAsync(
            Enumerable.Range(0, deployments).Chunk(ChainLength).Index(),
            new ParallelOptions { MaxDegreeOfParallelism = atOnce },
            async (part, _) => results.Add(await RunChainAsync(firstSeed + part.Index, part.Item.Length, print)));
        int failed = results.Count(result => result.HasFailed);
        print($"{results.Sum(result => result.Chain.Changes.Count)} deployments have passed, and {failed} have failed");
        print($"changes: {Tally(results.SelectMany(result => result.Chain.Changes))}");
        print($"faults: {Tally(results.SelectMany(result => result.Chain.Faults))}");
        print($"{results.Sum(result => result.History.Leads.Length)} leaderships, "
            + $"{results.Sum(result => result.History.Writes.Length)} confirmed writes, "
            + $"{results.Sum(result => result.History.Violations().Length)} violations");
        return failed;
    }

    private static async Task<(Chain, History, bool)> RunChainAsync(int seed, int length, Action<string> print)
    {
        await using Fleet fleet = await Fleet.StartAsync();
        Chain chain = new(fleet, seed);
        try
        {
            await chain.BeginAsync(seed % 3 == 0 ? 1 : 3, seed % 3 == 1 ? EmbeddedElections.ClusterLeader : EmbeddedElections.OnStore);
            while (chain.Changes.Count < length)
            {
                await chain.DeployAsync();
                print($"seed {seed}, deployment {chain.Changes.Count}: {chain.Changes[^1]} has passed; so far {Tally(chain.Faults)}, "
                    + $"{fleet.History.Leads.Length} leaderships, {fleet.History.Writes.Length} confirmed writes");
            }
        }
        catch (ShouldAssertException exception)
        {
            print($"seed {seed}, deployment {chain.Changes.Count + 1} has failed: {exception.Message}");
        }

        return (chain, fleet.History, chain.Changes.Count < length);
    }

    private static string Tally<T>(IEnumerable<T> kinds)
        where T : struct, Enum => string.Join(", ", kinds.Order().CountBy(kind => kind).Select(count => $"{count.Value} {count.Key}"));
}
