using System.Net;
using System.Text.RegularExpressions;
using static Tenure.AspNetCore.Tests.ReplicatedLog;

namespace Tenure.AspNetCore.Tests;

/// <summary>Checks what docs/reference/groups.md and the guide say, mostly on the sample.</summary>
[Trait("Category", "All")]
public sealed partial class ReplicatedLogSampleTests
{
    [SkippableFact]
    public async Task The_script_shows_what_the_guide_says()
    {
        Installed.Program("curl", "curl");
        ManualPage page = new("docs/guide/10-kafka-kubernetes-elasticsearch.md");
        using PortLease a = PortLease.Take(), b = PortLease.Take(), c = PortLease.Take();

        // The block's first line builds the sample, which the build of these tests has done.
        CommandOutput shown = await Command.RunAsync(
            "sh",
            ["-c", page.Blocks("sh")[1].Split('\n')[1]],
            environment: new Dictionary<string, string>
            {
                ["SAMPLE"] = SampleSuite.Built("ReplicatedLog"),
                ["PORTS"] = $"{a.Number} {b.Number} {c.Number}",
                ["DOTNET_EnableDiagnostics"] = "0",
            },
            workingDirectory: SourceTree.Root,
            within: 3 * Eventually.Deadline);

        shown.ExitCode.ShouldBe(0, $"{shown.Text}\n{shown.ErrorText}");
        Number().Replace(shown.Text, "#").ShouldBe(Number().Replace(page.Blocks("text")[1].TrimEnd(), "#"));
    }

    [Fact]
    public async Task Without_an_in_sync_replica_an_operator_chooses_and_the_former_owners_tail_is_dropped()
    {
        await using ReplicatedLog log = new("a");
        await log.WriteAsync("a", "only-on-a");
        GroupSnapshot before = await log.Group.GetAsync();
        int partition = PartitionIn(before);
        await log.EndAsync("a", Signal.Kill);

        log.Start("a");
        log.Start("b");
        GroupSnapshot orphaned = await log.WaitForAsync(
            "both have joined", group => group.Members.Count == 2 && !group.Members.Contains(OwnerIn(before)));
        OwnerIn(orphaned).ShouldBeNull();
        orphaned.Members.ShouldAllBe(member => member.ReplicaId != OwnerIn(before)!.ReplicaId);

        await Eventually.IsTrueAsync("b is chosen", async _ =>
            (await TenureCommand.RunAsync("partitions", "log", "--choose", $"{partition}=b", "--directory", log.Elections)).ExitCode == 0);
        await log.WriteAsync("b", "after-the-choice");
        (GroupSnapshot group, Action thaw) = await log.FreezeAsync(followers: 1);
        await log.EndAsync(NameOf(OwnerIn(group)!), Signal.Kill);
        thaw();

        GroupMember survivor = FollowersIn(group)[0];
        (await log.ReadAsync(NameOf(survivor))).Distinct().ShouldBe(["after-the-choice"]);
        using HttpResponseMessage stale = await log.Client.PostAsJsonAsync(
            $"{survivor.Address}replicas/{survivor.ReplicaId}", new { partition, token = before.Version, entries = Array.Empty<int>() });
        stale.StatusCode.ShouldBe(HttpStatusCode.PreconditionFailed);
    }

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Number();
}
