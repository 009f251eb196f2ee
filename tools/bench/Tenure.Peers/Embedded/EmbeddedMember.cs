using System.Diagnostics;
using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;

namespace Tenure.Peers.Embedded;

/// <summary>
/// One process of a cluster that elects a leader among itself, with the library's defaults. It prints <c>follows</c>
/// when it first knows a leader, and <c>leads TIMESTAMP</c> each time its work could start.
/// </summary>
internal static class EmbeddedMember
{
    public static readonly string[] Libraries = ["Tenure", "DotNext"];

    /// <summary>Turns on TLS for Tenure, as a cluster beyond loopback has it. DotNext runs without.</summary>
    private const string Secret = "the members of this benchmark listen only on loopback";

    /// <summary>Runs until its standard input closes.</summary>
    public static async Task<int> RunAsync(string library, int own, int[] ports, string folder)
    {
        Task member = library == "Tenure" ? RunTenureAsync(own, ports, folder) : RunDotNextAsync(own, ports);
        await await Task.WhenAny(member, Task.Factory.StartNew(Console.In.ReadToEnd, TaskCreationOptions.LongRunning));
        return 0;
    }

    private static async Task RunTenureAsync(int own, int[] ports, string folder)
    {
        EmbeddedOptions options = new() { Name = $"n{own}", DataDirectory = Path.Combine(folder, $"{own}"), Secret = Secret };
        foreach (int port in ports) options.Peers[$"n{port}"] = $"127.0.0.1:{port}";
        using LeaderElection election = EmbeddedElection.Create("work", options);
        await Task.WhenAll(FollowAsync(), LeadAsync(async () => (await election.CampaignAsync()).Lost));

        async Task FollowAsync()
        {
            await election.ObserveAsync().FirstAsync(leader => leader is not null);
            Console.WriteLine("follows");
        }
    }

    /// <summary>Its state for elections alone is in memory, so unlike Tenure it writes neither terms nor votes to disk.</summary>
    private static async Task RunDotNextAsync(int own, int[] ports)
    {
        RaftCluster.TcpConfiguration configuration = new(new IPEndPoint(IPAddress.Loopback, own))
        {
            ColdStart = false,
            ConfigurationStorage = null,
        };
        var storage = (InMemoryClusterConfigurationStorage<EndPoint>)configuration.ConfigurationStorage!;
        var members = storage.CreateInitialConfigurationBuilder();
        foreach (int port in ports) members.Add(new IPEndPoint(IPAddress.Loopback, port));
        members.Build();
        using ConsensusOnlyState state = new();
        await using RaftCluster cluster = new(configuration) { AuditTrail = state };
        await cluster.StartAsync(CancellationToken.None);
        await Task.WhenAll(FollowAsync(), LeadAsync(async () => await cluster.WaitForLeadershipAsync(CancellationToken.None)));

        async Task FollowAsync()
        {
            await cluster.WaitForLeaderAsync(Timeout.InfiniteTimeSpan, CancellationToken.None);
            Console.WriteLine("follows");
        }
    }

    private static async Task LeadAsync(Func<Task<CancellationToken>> campaign)
    {
        while (true)
        {
            CancellationToken lost = await campaign();
            Console.WriteLine($"leads {Stopwatch.GetTimestamp()}");
            await Task.Delay(Timeout.InfiniteTimeSpan, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
