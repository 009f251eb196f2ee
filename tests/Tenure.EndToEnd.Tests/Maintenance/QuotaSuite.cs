using Tenure.EndToEnd.Tests.Etcdctl;

namespace Tenure.EndToEnd.Tests.Maintenance;

/// <summary>What happens when the quota is reached, and the known recipe that ends it.</summary>
public abstract class QuotaSuite
{
    protected static readonly string[] Quota = ["--quota-backend-bytes", $"{16 << 20}"];

    [SkippableFact]
    public async Task A_member_without_space_raises_the_alarm_until_the_recipe_of_operators_has_ended_it()
    {
        await using EtcdCompatibleCluster cluster = await StartAsync();
        Client ctl = new(cluster.Endpoints, "no prefix");
        string value = new('v', 1 << 20);
        int puts = 0;
        while ((await ctl.OutputOfAsync(value, "put", "a")).ExitCode == 0) (++puts).ShouldBeLessThan(100, "the quota is reached");

        (await ctl.RefusedAsync("put", "b", "1")).Error.ShouldEndWith("mvcc: database space exceeded");
        string[] alarms = [.. await ctl.RunAsync("alarm", "list")];
        alarms.ShouldNotBeEmpty();
        alarms.ShouldAllBe(line => line.StartsWith("memberID:") && line.Trim().EndsWith("alarm:NOSPACE"));
        (await HealthAsync(cluster, "/health")).ShouldContain("\"health\":\"false\"");
        (await HealthAsync(cluster, "/health?exclude=NOSPACE")).ShouldContain("\"health\":\"true\"");
        (await ctl.RunAsync("get", "a", "--keys-only")).ShouldContain("a", "reads go on");
        (await TenureCommand.RunAsync("status", "--endpoints", cluster.Endpoints)).ErrorLines.ShouldHaveSingleItem()
            .ShouldContain("the alarm NOSPACE and");

        long revision = (await ctl.JsonAsync("get", "a", "--keys-only")).GetProperty("header").GetProperty("revision").GetInt64();
        await ctl.RunAsync("compact", $"{revision}");
        await ctl.RunAsync("defrag");
        (await ctl.RunAsync("alarm", "disarm")).Count(line => line.Length > 0).ShouldBe(alarms.Count(line => line.Length > 0));

        await ctl.RunAsync("put", "b", "1");
        (await HealthAsync(cluster, "/health")).ShouldContain("\"health\":\"true\"");
    }

    protected abstract Task<EtcdCompatibleCluster> StartAsync();

    private static async Task<string> HealthAsync(EtcdCompatibleCluster cluster, string path)
    {
        using HttpClient http = new();
        using HttpResponseMessage answer = await http.GetAsync(new Uri(cluster.Members[0].ClientUrl + path));
        return await answer.Content.ReadAsStringAsync();
    }

    [Trait("Category", "Long")]
    public sealed class OnEtcd : QuotaSuite
    {
        protected override async Task<EtcdCompatibleCluster> StartAsync() =>
            await RealEtcdCluster.StartAsync(new ClusterOptions(Members: 3), Quota);
    }

    [Trait("Category", "All")]
    public sealed class OnTenure : QuotaSuite
    {
        protected override async Task<EtcdCompatibleCluster> StartAsync() =>
            await TenureCluster.StartAsync(new ClusterOptions(Members: 3), file: null, Quota);
    }
}
