namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>The same random programs to etcd and to Tenure: every response must be the same.</summary>
[Trait("Category", "All")]
public sealed class RandomProgramTests
{
    /// <summary>How many programs run at the same time. Each of them mostly waits for a response.</summary>
    private const int AtOnce = 4;

    /// <summary>How many operations a program has at most. It has servers of its own, and these take a second to start.</summary>
    private const int OperationsInProgram = 50_000;

    /// <summary>TENURE_OPERATIONS=10000000 asks for more than a daily run has time for.</summary>
    private static readonly int Operations =
        int.Parse(Environment.GetEnvironmentVariable("TENURE_OPERATIONS") ?? TestRun.Choose("10000", "200000"));

    /// <summary>TENURE_FIRST_PROGRAM=N repeats a program that has failed, or continues a long run.</summary>
    private static readonly int First = int.Parse(Environment.GetEnvironmentVariable("TENURE_FIRST_PROGRAM") ?? "1");

    [SkippableTheory]
    [InlineData(EtcdRelease.Installed)]
    [InlineData(EtcdRelease.Unpacked)]
    [Trait("Category", "Liveness")]
    public async Task Random_programs_get_the_same_responses(EtcdRelease release)
    {
        int programs = Math.Max(1, Operations / 2 / OperationsInProgram);
        await Parallel.ForEachAsync(
            Enumerable.Range(First, programs), new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (seed, _) =>
            {
                await using ServerPair servers = await ServerPair.StartAsync(release, $"program {seed}");
                RandomRequests requests = new(seed, mayRecreate: release == EtcdRelease.Installed);
                await new RandomProgram(servers, requests).RunAsync(Math.Min(Operations / 2, OperationsInProgram));
            });
    }
}
