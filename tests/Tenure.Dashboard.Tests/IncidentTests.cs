using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests;

/// <summary>Whoever opens the dashboard during an incident sees what has happened.</summary>
[Collection(nameof(Browser))]
[Trait("Category", "All")]
public sealed class IncidentTests(Browser browser)
{
    /// <summary>On a busy machine, a member that waits longer takes no other one for dead by mistake.</summary>
    private static readonly ClusterOptions LongTimeouts = new(Members: 3, ElectionMs: 3000);

    [SkippableFact]
    public async Task A_leader_whose_process_is_killed()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync(LongTimeouts);
        ClusterMember leader = await cluster.LeaderAsync();
        await using OpenPage open = await OpenPage.OpenAsync(chromium, Other(cluster, leader).ClientUrl);
        await open.ShowsAsync("#summary", $"{leader.Name} leads the cluster");
        await open.ShowsAsync("#details", "all 3 members respond");

        await leader.KillAsync();

        ClusterMember next = await cluster.LeaderAmongAsync([.. cluster.Members.Where(member => member != leader)]);
        await open.ShowsAsync("#summary", $"{next.Name} leads the cluster");
        await open.ShowsAsync("#details", $"{leader.Name} does not respond · no other voter may fail");
        await open.ShowsAsync("#member-rows tr", "refuses connections");
        await open.ShowsAsync("#change-rows tr", $"{leader.Name}’s process exited: its port refused connections");
    }

    [SkippableFact]
    public async Task A_leader_that_is_paused()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync(LongTimeouts);
        ClusterMember leader = await cluster.LeaderAsync();
        await using OpenPage open = await OpenPage.OpenAsync(chromium, Other(cluster, leader).ClientUrl);
        await open.ShowsAsync("#summary", $"{leader.Name} leads the cluster");

        leader.Pause();

        await open.ShowsAsync("#member-rows tr", "does not respond in time");
        await open.ShowsAsync("#change-rows tr", $"{leader.Name} sent no heartbeats");
        leader.Resume();
        await open.ShowsAsync("#change-rows", $"{leader.Name}: was paused for");
        await open.ShowsAsync("#details", "all 3 members respond");
    }

    [SkippableFact]
    public async Task A_member_that_reaches_its_quota_and_then_fills_its_disk()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync(flags: ["--quota-backend-bytes", "2000000"]);
        ClusterMember member = cluster.Members[0];
        await member.StopAsync();
        await using SmallDisk disk = await SmallDisk.MountAsync(member.DataFolder);
        await member.RestartAsync();
        await cluster.UntilHealthyAsync();
        await using OpenPage open = await OpenPage.OpenAsync(chromium, member.ClientUrl);
        using HttpClient http = new() { BaseAddress = new Uri(member.ClientUrl) };
        using StringContent large = new($$"""{"key":"aw==","value":"{{Convert.ToBase64String(new byte[900_000])}}"}""");
        Uri put = new("/v3/kv/put", UriKind.Relative);

        for (int i = 0; i < 2; i++) await http.PostAsync(put, large);
        await open.ShowsAsync("#member-rows tr", "uses 1.8 MB of 2.0 MB");
        await http.PostAsync(put, large);
        await open.ShowsAsync("#details", "the alarm NOSPACE blocks writes");
        disk.Fill();
        using StringContent empty = new("{}");
        await http.PostAsync(new Uri("/v3/maintenance/defragment", UriKind.Relative), empty);
        await open.ShowsAsync("#details", $"{member.Name} has a full disk");
    }

    [SkippableFact]
    public async Task A_cluster_without_a_leader()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync(LongTimeouts);
        using LeaderElection candidate = Candidates.Create(cluster, "billing", "worker-1");
        await candidate.CampaignAsync();
        await cluster.Members[1].KillAsync();
        await cluster.Members[2].KillAsync();

        await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);

        await open.ShowsAsync("#summary", "The cluster has no leader");
        await open.ShowsAsync("#details", "no leader since");
        await open.ShowsAsync("#election-rows tr", "worker-1");
    }

    [SkippableFact]
    public async Task A_member_that_no_longer_serves_its_own_page()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);
        await open.ShowsAsync("#summary", "n0 leads the cluster");
        open.RequestsMayFail = true;

        await cluster.Members[0].KillAsync();

        await open.ShowsAsync("#stale", "This member does not respond. You see its state as of");
        await open.ShowsAsync("#summary", "The state is unknown");
        await open.ShowsAsync("#member-rows tr", "n0leads");
    }

    private static ClusterMember Other(TenureCluster cluster, ClusterMember leader) => cluster.Members.First(member => member != leader);
}
