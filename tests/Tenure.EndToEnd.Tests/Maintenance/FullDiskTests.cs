using System.Net;
using Tenure.EndToEnd.Tests.Doctor;
using Tenure.EndToEnd.Tests.Etcdctl;
using Tenure.EndToEnd.Tests.Failures;
using Tenure.EndToEnd.Tests.Recovery;

namespace Tenure.EndToEnd.Tests.Maintenance;

/// <summary>A member whose disk is full, stalls or fails.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class FullDiskTests
{
    [SkippableFact]
    [FollowsAdvice("enlarge the volume")]
    public async Task A_member_without_disk_space_confirms_nothing_and_goes_on_when_there_is_space()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 3));
        await using Writer writer = new(cluster);
        ClusterMember member = await cluster.LeaderAsync();
        await using SmallDisk disk = await MoveToSmallDiskAsync(member);
        await cluster.UntilHealthyAsync();
        await writer.MakesProgressAsync();

        disk.Fill();
        await member.Process.Errors.WaitForAsync(
            line => line.Contains("is full, so member", StringComparison.Ordinal), "it says that its disk is full");
        (await HealthAsync(member)).ShouldBe((HttpStatusCode.ServiceUnavailable, """{"health":"false","reason":"DISK FULL"}"""));
        await writer.MakesProgressAsync(100);
        await IsReportedAndAvoidedAsync(cluster, member, "has a full disk");

        disk.MakeSpace();
        await Eventually.IsTrueAsync("it is healthy again", async _ => (await HealthAsync(member)).Status == HttpStatusCode.OK);
        await writer.MakesProgressAsync();
        await writer.LostNothingAsync();
        member.Process.HasExited.ShouldBeFalse();
    }

    [SkippableFact]
    [FollowsAdvice("the member continues when the disk does")]
    public async Task A_leader_whose_disk_stalls_hands_over_and_serves_again_when_the_disk_resumes()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 3));
        await using Writer writer = new(cluster);
        AlertRules alerts = await AlertRules.WatchAsync(cluster);
        ClusterMember member = await cluster.LeaderAsync();

        await using (StallDisks(member))
        {
            await member.Process.Errors.WaitForAsync(line => line.Contains("[1240]", StringComparison.Ordinal), "the error");
            (await HealthAsync(member)).Text.ShouldContain("DISK STALLED");
            await cluster.LeaderAmongAsync([.. cluster.Members.Where(other => other != member)]);
            await alerts.FireAsync("TenureMemberIsFaulty");
            await IsReportedAndAvoidedAsync(cluster, member, "has a disk that does not respond");
            (await TenureCommand.RunAsync("member", "remove", cluster.Members.First(other => other != member).Name,
                "--endpoints", EndpointsFrom(member, cluster))).ErrorText.ShouldContain("unhealthy cluster; a member is down");
        }

        await Eventually.IsTrueAsync("it is healthy again", async _ => (await HealthAsync(member)).Status == HttpStatusCode.OK);
        await writer.LostNothingAsync();
    }

    [SkippableFact]
    public async Task A_leader_whose_followers_stall_says_everywhere_that_it_cannot_commit()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 3));
        await using Writer writer = new(cluster);
        ClusterMember leader = await cluster.LeaderAsync();

        await using ChildProcess disks = StallDisks([.. cluster.Members.Where(other => other != leader)]);

        await leader.Process.Errors.WaitForAsync(line => line.Contains("[1252]", StringComparison.Ordinal), "the error");
        (await HealthAsync(leader)).Text.ShouldContain("RAFT NO COMMIT");
        (await TenureCommand.RunAsync("status", "--endpoints", leader.ClientUrl)).ErrorText.ShouldContain("cannot commit writes");
        (await TenureCommand.RunAsync("doctor", "--endpoints", leader.ClientUrl)).Text.ShouldContain($"{leader.Name} cannot commit writes");
    }

    [SkippableFact]
    public async Task A_member_whose_sync_fails_confirms_nothing_says_why_and_loses_nothing()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        ClusterMember member = cluster.Members[0];
        Client ctl = new(member.ClientUrl, "no prefix");
        await ctl.RunAsync("put", "a", "confirmed");
        await using ChildProcess disk = ChildProcess.Start(
            Installed.Program("strace", "strace"),
            ["-f", "-o", "/dev/null", "-e", "inject=fsync,fdatasync:error=EIO", "-p", $"{member.Process.Id}"]);
        await disk.Errors.WaitForAsync(line => line.Contains("attached", StringComparison.Ordinal), "strace to break the disk");

        (await ctl.RefusedAsync("put", "b", "in doubt")).ExitCode.ShouldNotBe(0);

        (await member.Process.WaitForExitAsync()).ShouldBe(1);
        $"{member.Process.Errors}".ShouldContain("Input/output error");
        await member.RestartAsync();
        (await ctl.RunAsync("get", "a")).ShouldBe(["a", "confirmed"]);
    }

    [SkippableFact]
    public async Task A_snapshot_that_does_not_fit_does_not_keep_the_disk_full()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        ClusterMember member = cluster.Members[0];
        await using SmallDisk disk = await MoveToSmallDiskAsync(member);
        await cluster.LeaderAsync();
        Client ctl = new(member.ClientUrl, "no prefix");
        for (int i = 0; i < 24; i++) await ctl.RunWithInputAsync(new string('v', 1 << 20), "put", $"{i}");

        (await ctl.RefusedAsync("defrag")).ExitCode.ShouldNotBe(0);

        await member.Process.Errors.WaitForAsync(line => line.Contains("starts again", StringComparison.Ordinal), "it has space again");
    }

    /// <summary>Earlier versions wrote no <c>log.end</c>. On a copy-on-write file system, each start needs space for it.</summary>
    [SkippableFact]
    public async Task A_member_starts_although_there_is_no_space_for_the_mark_of_its_log()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        ClusterMember member = cluster.Members[0];
        Client ctl = new(member.ClientUrl, "no prefix");
        await ctl.RunAsync("put", "a", "confirmed");
        await member.StopAsync();
        File.Delete(Path.Combine(member.DataFolder, "log.end"));
        await using SmallDisk disk = await SmallDisk.MountAsync(member.DataFolder);
        disk.Fill();

        await member.RestartAsync();

        (await ctl.RunAsync("get", "a")).ShouldBe(["a", "confirmed"]);
    }

    [SkippableTheory]
    [InlineData("bytes")]
    [InlineData("inodes")]
    public async Task A_first_start_on_a_full_disk_says_so_and_succeeds_when_there_is_space(string lacking)
    {
        using TempFolder folder = new();
        using PortLease clients = PortLease.Take(), peers = PortLease.Take();
        await using SmallDisk disk = await SmallDisk.MountAsync(Directory.CreateDirectory(folder["volume"]).FullName);
        string[] serve = ServeArguments(Path.Combine(folder["volume"], "data"), clients, peers);
        if (lacking == "bytes") disk.Fill();
        else disk.UseUpInodes();

        CommandOutput refused = await TenureCommand.RunAsync(serve);

        refused.ExitCode.ShouldNotBe(0);
        refused.ErrorText.ShouldMatch("^tenure: .*volume/data.*(is full|No space left).*$");
        disk.MakeSpace();
        await using ChildProcess member = TenureCommand.Start(serve);
        await ServesAsync($"http://127.0.0.1:{clients.Number}");
    }

    [SkippableFact]
    public async Task A_member_serves_and_stops_although_its_console_is_on_a_full_disk()
    {
        using TempFolder folder = new();
        using PortLease clients = PortLease.Take(), peers = PortLease.Take();
        // A flag without an effect causes a warning, which does not go through the logger.
        string[] serve = [.. ServeArguments(folder["data"], clients, peers), "--backend-batch-limit", "1"];

        await using ChildProcess member = ChildProcess.Start(
            "sh", ["-c", "exec \"$@\" >/dev/full 2>&1", "sh", TenureCommand.Program, TenureCommand.File, .. serve]);

        await ServesAsync($"http://127.0.0.1:{clients.Number}");
        member.Send(Signal.Terminate);
        (await member.WaitForExitAsync()).ShouldBe(0);
    }

    private static ChildProcess StallDisks(params ClusterMember[] members) => ChildProcess.Start(
        Installed.Program("strace", "strace"),
        ["-f", "-o", "/dev/null", "-e", "inject=fsync,fdatasync:delay_enter=900s", .. members.Select(member => $"-p{member.Process.Id}")]);

    private static string[] ServeArguments(string directory, PortLease clients, PortLease peers) =>
    [
        "serve", "--data-dir", directory,
        "--listen-client-urls", $"http://127.0.0.1:{clients.Number}", "--advertise-client-urls", $"http://127.0.0.1:{clients.Number}",
        "--listen-peer-urls", $"http://127.0.0.1:{peers.Number}", "--initial-advertise-peer-urls", $"http://127.0.0.1:{peers.Number}",
    ];

    private static Task ServesAsync(string url) => Eventually.IsTrueAsync("the member stores a key", async _ =>
        (await Command.RunAsync("curl", ["-sf", "--noproxy", "*", $"{url}/v3/kv/put", "-d", """{"key":"YQ=="}"""])).ExitCode == 0);

    private static async Task IsReportedAndAvoidedAsync(TenureCluster cluster, ClusterMember member, string predicate)
    {
        await Findings.UntilAsync(member.ClientUrl, "condition", $"broken: {member.Name} {predicate}");
        (await TenureCommand.RunAsync("status", "--endpoints", member.ClientUrl)).ErrorText.ShouldContain(predicate);
        using TempFolder other = new();
        CommandOutput backup = await TenureCommand.RunAsync("backup", member.ClientUrl, other["backup"]);
        backup.ShouldSucceed();
        backup.ErrorText.ShouldContain($"{predicate}, so its data may be older");

        // Each process of etcdctl begins with any of the members.
        Client all = new(EndpointsFrom(member, cluster), "no prefix");
        for (int i = 0; i < 12; i++) await all.RunAsync("put", "beside", $"{i}");

        // The member cannot know whether users were enabled since, so its refusal of a login must not be final.
        CommandOutput login = await Command.RunAsync(
            "curl", ["-s", "--noproxy", "*", $"{member.ClientUrl}/v3/auth/authenticate", "-d", """{"name":"new"}"""]);
        login.Text.ShouldContain($"cannot serve requests, because it {predicate}");
    }

    private static string EndpointsFrom(ClusterMember first, TenureCluster cluster) =>
        string.Join(',', cluster.Members.OrderBy(member => member != first).Select(member => member.ClientUrl));

    private static async Task<SmallDisk> MoveToSmallDiskAsync(ClusterMember member)
    {
        await member.StopAsync();
        SmallDisk disk = await SmallDisk.MountAsync(member.DataFolder);
        await member.RestartAsync();
        return disk;
    }

    private static async Task<(HttpStatusCode Status, string Text)> HealthAsync(ClusterMember member)
    {
        using HttpClient http = new();
        using HttpResponseMessage answer = await http.GetAsync(new Uri(member.ClientUrl + "/health"));
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
