namespace Tenure.Examples.Tests;

/// <summary>The server is <c>tenure serve</c>.</summary>
[Trait("Category", "All")]
public sealed class EtcdTests : ExampleHost
{
    private TenureCluster? _cluster;

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_cluster is not null) await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Etcd_holds_the_elections()
    {
        _cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 3, InMemory: true));
        AddShopContext();
        AddSettings("""
            {
              "Etcd": {
                "Endpoints": ["http://etcd-1:2379", "http://etcd-2:2379", "http://etcd-3:2379"]
              }
            }
            """);
        for (int index = 0; index < 3; index++) builder.Configuration[$"Etcd:Endpoints:{index}"] = _cluster.Members[index].ClientUrl;
        builder.Services.AddTenure<ShopContext>("shop")
            .ConfigureElections(election => election.UseEtcd(builder.Configuration.GetSection("Etcd")));
        builder.Services.AddTenure<ShopContext>("shop").AddJob<Cleanup>("cleanup", "@hourly", (job, token) => job.RunAsync(token));
        builder.Services.AddLeaderElection("report")
            .UseEtcd(builder.Configuration.GetSection("Etcd"))
            .RunWhileLeader<ReportWork>();
        await StartAsync();

        await RunAsync("cleanup");
        await Eventually.IsTrueAsync("it leads", () => Services.GetRequiredKeyedService<ILeaderStatus>("report").IsLeader);
    }

    [Fact]
    public async Task The_leader_writes_fenced_keys()
    {
        _cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 1, InMemory: true));
        builder.Configuration["Etcd"] = _cluster.Endpoints;
        string etcd = builder.Configuration["Etcd"]!;                // such as http://10.0.0.1:2379
        builder.Services.AddSingleton(_ => FencedKeys.Open("report", new EtcdOptions { Endpoints = { etcd } }));
        builder.Services.AddLeaderElection("report")
            .UseEtcd(etcd)
            .WithFence<FencedKeys>()
            .RunWhileLeader<Report>();
        await StartAsync();

        ILeaderStatus status = Services.GetRequiredKeyedService<ILeaderStatus>("report");
        await Eventually.IsTrueAsync("the state has moved", async token => status.Leader is { } leader
            && await Services.GetRequiredService<FencedKeys>().GetAsync("state/last", TokenOf(leader), token) is not null);

        static FencingToken TokenOf(LeaderInfo leader) => FencingToken.Create("report", leader.TokenNumber, leader.CandidateId);
    }

    sealed class Report(FencedKeys keys) : ILeaderWork
    {
        public async Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            await keys.PutAsync("state/report", "done"u8.ToArray(), leadership.Token, lost);
            byte[]? state = await keys.GetAsync("state/report", leadership.Token, lost);
            await keys.ChangeAsync(                              // several keys in one step; null deletes a key
                new Dictionary<string, byte[]?> { ["state/report"] = null, ["state/last"] = state }, leadership.Token, lost);
        }
    }
}

internal sealed class ReportWork : ILeaderWork
{
    public Task RunAsync(Leadership leadership, CancellationToken lost) =>
        Task.Delay(Timeout.Infinite, lost);   // your work, which must stop when lost is cancelled
}
