using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Tenure.Node;
using Tenure.Node.Loop;
using Tenure.Store;

namespace Tenure.Embedded.Tests;

/// <summary>Nodes that start and stop with a host, and what is refused.</summary>
public sealed class HostingTests : IDisposable
{
    private readonly NodeSet _set = new();

    public void Dispose() => _set.Dispose();

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Of_three_hosts_one_works_and_another_follows_when_it_is_stopped()
    {
        List<Work> works = [.. NodeSet.Names.Select(_ => new Work())];
        List<IHost> hosts = [.. NodeSet.Names.Zip(works, (name, work) => Host(name, services => services
            .AddSingleton(work).AddLeaderElection("work", options => options.CandidateId = name).UseEmbedded(Describe(name))
            .RunWhileLeader<Work>()))];
        await Task.WhenAll(hosts.Select(host => host.StartAsync()));

        Task<FencingToken>[] begun = [.. works.Select(work => work.Begun.Task)];
        int first = Array.IndexOf(begun, await Task.WhenAny(begun).WaitAsync(Eventually.Deadline));
        await hosts[first].StopAsync();

        FencingToken next = await await Task.WhenAny(begun.Where((_, i) => i != first)).WaitAsync(Eventually.Deadline);
        next.ShouldBeGreaterThan(await begun[first]);
        works[first].HasEnded.ShouldBeTrue();
        foreach (IHost host in hosts)
        {
            await host.StopAsync();
            await ((IAsyncDisposable)host).DisposeAsync();
        }
    }

    [Fact]
    public async Task Several_elections_of_a_host_share_a_node_on_its_store()
    {
        using IHost host = Host("a", services =>
        {
            foreach (string election in new[] { "one", "two" })
                services.AddLeaderElection(election).UseEmbedded(options =>
                {
                    DescribeAlone(options);
                    options.Elections = EmbeddedElections.OnStore;
                });
        });
        await host.StartAsync();

        await using Leadership one = await host.Services.GetRequiredKeyedService<ILeaderElection>("one").CampaignAsync();
        await using Leadership two = await host.Services.GetRequiredKeyedService<ILeaderElection>("two").CampaignAsync();

        two.Token.Scope.ShouldBe("two");
        await host.StopAsync();
    }

    [Theory]
    [InlineData(EmbeddedElections.ClusterLeader)]
    [InlineData(EmbeddedElections.OnStore)]
    public async Task The_health_check_names_an_overload(EmbeddedElections kind)
    {
        using IHost host = Host("a", services =>
        {
            services.AddHealthChecks().AddLeaderElection("work");
            services.AddLeaderElection("work").UseEmbedded(options =>
            {
                Describe("a")(options);
                options.Elections = kind;
            });
        });
        await host.StartAsync();
        await using (EmbeddedNode b = new(_set.OptionsOf("b")), c = new(_set.OptionsOf("c")))
        {
            await Task.WhenAll(b.RunningAsync(), c.RunningAsync()).WaitAsync(Eventually.Deadline);
            await host.Services.GetRequiredKeyedService<ILeaderElection>("work").GetLeaderAsync();
        }

        ClusterNode node = host.Services.GetRequiredService<EmbeddedNodes>()
            .Of(host.Services.GetRequiredService<IOptionsMonitor<EmbeddedOptions>>().Get("work")).Started!;
        $"{(await CheckAsync()).Data.GetValueOrDefault("problems")}".ShouldNotContain("member_overloaded");

        // The other members have stopped, so the writes wait until the queue is full.
        await Task.WhenAny(Enumerable.Range(0, ProposalHandler.Capacity + 1)
            .Select(_ => node.ProposeAsync(new LeaseGrantCommand(new LeaseId(7), 60), CancellationToken.None).AsTask()));

        await Eventually.IsTrueAsync("the overload is named", async _ =>
            await CheckAsync() is { Status: HealthStatus.Degraded } health
            && $"{health.Data["problems"]}".Contains("member_overloaded")
            && health.Description!.Contains("the embedded member 'a' refuses writes"));
        await host.StopAsync();

        async Task<HealthReportEntry> CheckAsync() =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Values.Single();
    }

    [Fact]
    public void A_second_election_with_the_leader_of_the_cluster_is_refused()
    {
        using IHost host = Host("a", services =>
        {
            services.AddLeaderElection("one").UseEmbedded(Describe("a"));
            services.AddLeaderElection("two").UseEmbedded(Describe("a"));
        });
        host.Services.GetRequiredKeyedService<ILeaderElection>("one");

        Should.Throw<InvalidOperationException>(() => host.Services.GetRequiredKeyedService<ILeaderElection>("two"))
            .Message.ShouldBe("Election 'two': the leader of the embedded cluster 'tenure' already decides election "
                + "'one'; for several elections set Elections to OnStore.");
    }

    [Fact]
    public async Task A_group_is_refused_where_the_leader_of_the_cluster_is_the_elections()
    {
        using IHost host = Host("a", services => services.AddLeaderElection("orders").UseEmbedded(Describe("a")).JoinGroup());

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldEndWith(
            "Elections: a group needs an election for each member, and a job set for each job, "
            + "but the cluster's leader can decide only one: set it to OnStore. Startup steps need that too.");
    }

    [Fact]
    public async Task A_preference_is_refused_where_the_leader_of_the_cluster_is_the_elections()
    {
        await using EmbeddedNode node = new(_set.OptionsOf("a"));

        Should.Throw<OptionsValidationException>(
            () => EmbeddedElection.Create("work", node, new LeaderElectionOptions { Preference = Preference.Standby }))
            .Message.ShouldBe(
                "Preference: Standby needs a second election, but the cluster's leader can decide only one: set Elections to OnStore.");
    }

    [Fact]
    public async Task Members_that_campaign_in_different_elections_are_notified()
    {
        await using EmbeddedNode a = new(_set.OptionsOf("a")), b = new(_set.OptionsOf("b")), c = new(_set.OptionsOf("c"));
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        await Task.WhenAll(b.StartAsync(), c.StartAsync());
        await using Leadership leadership = await EmbeddedElection.Create("one", a).CampaignAsync(deadline.Token);

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(
            EmbeddedElection.Create("two", b).CampaignAsync(deadline.Token).AsTask());

        refused.Message.ShouldStartWith("Election 'two': the leader of the embedded cluster already decides election 'one'");
    }

    public static TheoryData<string, Action<EmbeddedOptions>> Broken => new()
    {
        { "Name: 'z' must be among the Peers: 'a', 'b', 'c'.", options => options.Name = "z" },
        { "Peers: 'somewhere' of 'b' must be an address with a port, such as 10.0.0.1:7001.", options => options.Peers["b"] = "somewhere" },
        {
            "Peers: only one member may have the address '10.0.0.1:7001'.",
            options => options.Peers["b"] = options.Peers["c"] = "10.0.0.1:7001"
        },
        {
            "Listen: 'here:1' must be an IP address of this machine with a port, such as 0.0.0.0:7001.",
            options => options.Listen = "here:1"
        },
        { "DataDirectory: set a directory.", options => options.DataDirectory = "" },
        {
            "DataDirectory: '/dev/null/x' must be a directory that this user may write to",
            options => options.DataDirectory = "/dev/null/x"
        },
        { "HeartbeatInterval: 00:00:00 must be at least 10 ms.", options => options.HeartbeatInterval = TimeSpan.Zero },
        {
            "ElectionTimeout: 00:00:00.4000000 must be at least five times the HeartbeatInterval",
            options => options.ElectionTimeout = TimeSpan.FromMilliseconds(400)
        },
        {
            "ElectionTimeout: 00:00:00.5000000 must be at least five times the HeartbeatInterval",
            options => options.HeartbeatInterval = TimeSpan.MaxValue
        },
        {
            "ElectionTimeout: 10675199.02:48:05.4775807 must be at least five times the HeartbeatInterval, and at most 50 s.",
            options => options.ElectionTimeout = TimeSpan.MaxValue
        },
        {
            "Peers: only one member may have the address 'Node:7001'.",
            options => (options.Peers["b"], options.Peers["c"]) = ("Node:7001", "node:7001")
        },
        { "Secret: use at least 32 random characters", options => options.Secret = "password" },
        { "Secret: set the new secret beside the PreviousSecret.", options => options.PreviousSecret = new string('x', 32) },
        { "CertificateFile, KeyFile, TrustedCaFile: set all three, or none.", options => options.CertificateFile = "member.pem" },
        { "RecoverFrom: 'true' must be the value from the log", options => options.RecoverFrom = "true" },
        { "Cluster: '' must have 1 to", options => options.Cluster = "" },
        {
            "Peers: set at least two members if the cluster's leader decides the election", options =>
            {
                options.Peers.Remove("b");
                options.Peers.Remove("c");
            }
        },
    };

    [Theory]
    [MemberData(nameof(Broken))]
    public void An_option_that_breaks_a_rule_is_named(string message, Action<EmbeddedOptions> breaks) =>
        Should.Throw<OptionsValidationException>(() => new EmbeddedNode(_set.OptionsOf("a", breaks)))
            .Failures.ShouldContain(problem => problem.StartsWith(message));

    [Fact]
    public async Task A_timeout_that_leaves_the_leader_no_time_is_refused()
    {
        await using EmbeddedNode node = new(_set.OptionsOf("a", options =>
        {
            options.HeartbeatInterval = TimeSpan.FromMilliseconds(20);
            options.ElectionTimeout = TimeSpan.FromMilliseconds(200);
        }));

        Should.Throw<OptionsValidationException>(() => EmbeddedElection.Create("work", node))
            .Message.ShouldStartWith("ElectionTimeout: the leader's lease is three fifths of 200 ms, which breaks a rule: ");
    }

    private static IHost Host(string name, Action<IServiceCollection> configure)
    {
        HostApplicationBuilder builder = Microsoft.Extensions.Hosting.Host.CreateApplicationBuilder(
            new HostApplicationBuilderSettings { ApplicationName = name, DisableDefaults = true });
        configure(builder.Services);
        return builder.Build();
    }

    private Action<EmbeddedOptions> Describe(string name) => options =>
    {
        EmbeddedOptions described = _set.OptionsOf(name);
        (options.Name, options.DataDirectory) = (described.Name, described.DataDirectory);
        options.ElectionTimeout = TimeSpan.FromSeconds(2);
        foreach (KeyValuePair<string, string> peer in described.Peers) options.Peers.Add(peer);
    };

    private void DescribeAlone(EmbeddedOptions options)
    {
        Describe("a")(options);
        options.Peers.Remove("b");
        options.Peers.Remove("c");
    }

    private sealed class Work : ILeaderWork
    {
        public TaskCompletionSource<FencingToken> Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool HasEnded { get; private set; }

        public async Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            Begun.TrySetResult(leadership.Token);
            TaskCompletionSource over = new(TaskCreationOptions.RunContinuationsAsynchronously);
            await using (lost.Register(over.SetResult)) await over.Task;
            HasEnded = true;
        }
    }
}
