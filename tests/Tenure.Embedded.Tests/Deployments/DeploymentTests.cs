using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Xunit.Abstractions;

namespace Tenure.Embedded.Tests.Deployments;

/// <summary>Rolling deployments of real processes, each with an address of its own, with crashes, lost disks and partitions.</summary>
[Trait("Category", "All")]
[Trait("Category", "Liveness")]
public sealed class DeploymentTests(ITestOutputHelper output)
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 10)];

    [SkippableFact]
    public async Task One_member_becomes_three_that_switch_their_elections()
    {
        await SkipWithoutNamespacesAsync();
        await using Fleet fleet = await Fleet.StartAsync();
        Chain chain = new(fleet, seed: 1);

        await chain.BeginAsync(members: 1, EmbeddedElections.OnStore);
        await chain.DeployAsync(Change.GrowToThree);
        await chain.DeployAsync(Change.SwitchElections);
    }

    /// <summary>These are ten chains of ten deployments. As one test, they would look like a host that hangs.</summary>
    [SkippableTheory]
    [Trait("Category", "Long")]
    [MemberData(nameof(Seeds))]
    public async Task Seeded_deployments_keep_one_leader_rising_tokens_and_all_writes(int seed)
    {
        await SkipWithoutNamespacesAsync();

        (await Drill.RunAsync(Drill.ChainLength, seed, atOnce: 1, output.WriteLine)).ShouldBe(0);
    }

    /// <summary>A pod gets a new address at each start, and its name follows later.</summary>
    [SkippableFact]
    public async Task The_pods_of_the_stateful_set_meet_although_names_resolve_late_and_addresses_change()
    {
        await SkipWithoutNamespacesAsync();
        await using Fleet fleet = await Fleet.StartAsync();
        Release release = new(PeersOfManifest(), EmbeddedElections.ClusterLeader);
        Dictionary<string, string> addresses = release.Names.ToDictionary(pod => pod, _ => fleet.NewAddress());

        await fleet.CheckAsync(async () =>
        {
            foreach (string pod in release.Names) await fleet.StartAsync(pod, release, addresses[pod]);
            await fleet.WaitAsync("all wait for names", () => release.Names.All(pod => fleet.HealthOf(pod).Contains("waits for '")));
            await PublishAsync();

            await ReplaceAsync(fleet.LastLeader!);
            await ReplaceAsync(release.Names);
        });

        async Task ReplaceAsync(params string[] pods)
        {
            foreach (string pod in pods) await fleet.KillAsync(pod);
            foreach (string pod in pods) await fleet.StartAsync(pod, release, addresses[pod] = fleet.NewAddress());
            await fleet.WaitAsync("the new pods run under outdated names", () => pods.All(pod => fleet.HealthOf(pod) != ""));
            await PublishAsync();
        }

        Task PublishAsync()
        {
            fleet.Note("publish the addresses");
            fleet.Network.Publish(release.Names.Select(pod => (release.Peers[pod], addresses[pod])));
            return fleet.SettledAsync(release);
        }
    }

    private static async Task SkipWithoutNamespacesAsync() =>
        Skip.IfNot(await Network.IsAvailableAsync(), "a process cannot have its own network with a bridge and nftables here");

    private static ImmutableSortedDictionary<string, string> PeersOfManifest()
    {
        string manifest = File.ReadAllText(Path.Combine(SourceTree.Root, "deploy", "kubernetes", "embedded.yaml"));
        MatchCollection peers = Regex.Matches(manifest, """name: Embedded__Peers__(\S+), value: "(\S+):7001" """);
        peers.Count.ShouldBe(3);
        return peers.ToImmutableSortedDictionary(peer => peer.Groups[1].Value, peer => peer.Groups[2].Value);
    }
}
