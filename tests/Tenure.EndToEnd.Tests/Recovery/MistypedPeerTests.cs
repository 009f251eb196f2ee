using System.Text.RegularExpressions;
using Tenure.EndToEnd.Tests.Doctor;

namespace Tenure.EndToEnd.Tests.Recovery;

/// <summary>An operator mistypes a peer URL, and follows the messages.</summary>
[Trait("Category", "All")]
public sealed partial class MistypedPeerTests
{
    [SkippableFact]
    [FollowsAdvice("it has never joined")]
    public async Task A_member_that_was_added_with_a_wrong_URL_is_corrected_and_knows_the_first_members()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        await site.StartAsync();
        await site.RunAsync("n0", "tenure member add n1 --peer-urls http://10.0.0.2:2381");
        const string Join =
            "tenure serve --initial-cluster-state existing --initial-cluster n0=http://10.0.0.1:2380,n1=http://10.0.0.2:2380";

        string update = Update().Match(await site.RefusedAsync("n1", Join)).Value;
        update.ShouldEndWith(" --peer-urls http://10.0.0.2:2380");
        (await site.TryAsync("n0", "tenure doctor")).Text
            .ShouldContain(update.Replace("http://10.0.0.2:2380", "URL", StringComparison.Ordinal));
        await site.RunAsync("n0", update);
        await site.ServeAsync("n1", Join);

        await site.UntilHealthyAsync("n1");
        (await site.RunAsync("n1", "etcdctl member list")).ShouldContain("started, n0, http://10.0.0.1:2380, http://10.0.0.1:2379");
    }

    [SkippableFact]
    public async Task A_member_that_began_with_a_wrong_list_of_members_starts_again_with_an_empty_directory()
    {
        await using Site site = await Site.CreateAsync(members: 2);
        AlertRules alerts = await AlertRules.WatchAsync(site);
        await site.ServeAsync("n0");
        await site.ServeAsync("n1", "tenure serve --initial-cluster $ETCD_INITIAL_CLUSTER,n2=http://10.0.0.3:2380");
        await site["n1"].Errors.WaitForAsync(
            line => line.Contains("start that member with an empty data directory", StringComparison.Ordinal),
            "the advice");
        await alerts.FireAsync("TenureMemberHasNoLeader");
        (await site.TryAsync("n0", "tenure member remove n1")).ErrorText
            .ShouldContain("needs a majority of the members, and `tenure doctor` says");
        (await site.TryAsync("n0", "tenure doctor")).Text.ShouldContain("nobody leads: 1 of 2 voters respond");

        await site.LoseAsync("n1");
        await site.ServeAsync("n1");

        await site.UntilHealthyAsync("n0", "n1");
    }

    [GeneratedRegex("tenure member update [^']*")]
    private static partial Regex Update();
}
