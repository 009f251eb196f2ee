namespace Tenure.Embedded.Tests;

/// <summary>Deployments that change the kind of elections or the timeouts. <see cref="Replicas"/> checks leaders and tokens.</summary>
[Trait("Category", "Liveness")]
public sealed class SettingChangeTests
{
    [Fact]
    public async Task A_deployment_switches_to_the_store_and_back()
    {
        await using Replicas replicas = new() { Release = _ => { } };
        await replicas.StartAsync("abc", "abc");
        char first = await replicas.LeaderAsync();
        string others = "abc".Replace($"{first}", "", StringComparison.Ordinal);

        replicas.Release = options => options.Elections = EmbeddedElections.OnStore;
        await replicas.RollAsync(others, "abc");
        await replicas.SaysAsync(first, "has Elections OnStore");
        long last = replicas.LastToken;
        await replicas.RollAsync($"{first}", "abc");
        await replicas.LeaderAsync(above: last - 1);

        replicas.Release = _ => { };
        await replicas.RollAsync("ab", "abc");
        await Eventually.IsTrueAsync("the last candidate on the store leads", async _ => await replicas.LeaderAsync() == 'c');
        last = replicas.LastToken;
        await replicas.RollAsync("c", "abc");
        await replicas.LeaderAsync(above: last);
    }

    [Fact]
    public async Task A_cluster_leader_has_the_lease_of_the_member_with_the_shortest_timeout()
    {
        using NodeSet set = new();
        TimeSpan usual = TimeSpan.FromSeconds(5), shortest = TimeSpan.FromSeconds(2);
        await using EmbeddedNode a = Create("a", usual), b = Create("b", usual), c = Create("c", shortest);
        await Task.WhenAll(a.StartAsync(), b.StartAsync(), c.StartAsync());
        await c.RunningAsync().WaitAsync(Eventually.Deadline);
        using CancellationTokenSource deadline = new(Eventually.Deadline);

        await using Leadership leadership = await EmbeddedElection.Create("work", a).CampaignAsync(deadline.Token);

        leadership.Remaining.ShouldBeLessThan(shortest * 3 / 5);

        EmbeddedNode Create(string name, TimeSpan timeout) => new(set.OptionsOf(name, options => options.ElectionTimeout = timeout));
    }
}
