using System.Text.Json;
using Tenure.EndToEnd.Tests.Clusters;

namespace Tenure.EndToEnd.Tests.Etcdctl;

/// <summary>What an operator does to keep a cluster well, with etcdctl.</summary>
public abstract class MaintenanceSuite(SharedCluster server) : EtcdctlSuite(server)
{
    [SkippableFact]
    public async Task All_members_have_the_same_hash_of_their_keys()
    {
        await PutAsync(("a", "1"), ("b", "2"), ("a", "3"));
        string revision = $"{await RevisionAsync()}";

        // A member may still have to apply the last write.
        await Eventually.IsTrueAsync("all hashes are equal", async _ =>
        {
            CommandOutput output = await CtlOfAll.OutputOfAsync("", "endpoint", "hashkv", "--rev", revision);
            string[] hashes = [.. output.Lines.Select(line => line.Split(", ")[1])];
            return output.ExitCode == 0 && hashes.Length == 3 && hashes.Distinct().Count() == 1;
        });
    }

    [SkippableFact]
    public async Task Members_are_defragmented() =>
        (await CtlOfAll.RunAsync("defrag")).ShouldBe(
            Cluster.Members.Select(member => $"Finished defragmenting etcd member[{member.ClientUrl}]"));

    [SkippableFact]
    public async Task A_snapshot_is_saved()
    {
        await PutAsync(("a", "1"));
        using TempFolder folder = new();

        (await Ctl.RunAsync("snapshot", "save", folder["saved"])).ShouldContain($"Snapshot saved at {folder["saved"]}");

        // etcd's client checks that there is a digest by the length.
        (new FileInfo(folder["saved"]).Length % 512).ShouldBe(32);
    }

    [SkippableFact]
    public async Task The_status_reports_the_size()
    {
        await PutAsync(("a", "1"));

        JsonElement status = (await Ctl.JsonAsync("endpoint", "status"))[0].GetProperty("Status");

        status.GetProperty("dbSize").GetInt64().ShouldBePositive();
        status.GetProperty("dbSizeInUse").GetInt64().ShouldBePositive();
    }

    [Collection(Servers.Etcd)]
    [Trait("Category", "Long")]
    public sealed class OnEtcd(SharedEtcd server) : MaintenanceSuite(server);

    [Collection(Servers.Tenure)]
    public sealed class OnTenure(SharedTenure server) : MaintenanceSuite(server);
}
