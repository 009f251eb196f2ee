using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Contract;
using Tenure.Testing.Elections;
using Tenure.Tests.Fences;

namespace Tenure.Tests.Etcd;

/// <summary>Records on Debian's etcd and on our server.</summary>
public abstract class EtcdRecordTests(EtcdCompatibleServer server) : ElectionRecordContract
{
    protected override bool NotifiesOfDeletions => true;

    protected override async Task<ICoordinator> CoordinatorAsync() => new EtcdCoordinator(await server.Cluster);

    protected override async Task<bool> TryDeleteAsync(string name) =>
        await (await EtcdctlAsync()).RunAsync("del", KeyOf(name)) is ["1"];

    /// <summary>Starts a cluster of one.</summary>
    protected abstract Task<EtcdCompatibleCluster> StartAsync();

    [SkippableFact]
    public async Task Etcds_own_recipe_elects_beside_records_whatever_their_names()
    {
        LeaderElection inner = Candidate(await CoordinatorAsync(), "a", election: $"{Election}/inner");
        foreach (IVersionedObject record in (IVersionedObject[])[await OpenAsync("a/b"), inner.OpenRecord("a")])
            (await record.TryWriteAsync(default, expected: null, default)).ShouldNotBeNull();
        Etcdctl etcdctl = await EtcdctlAsync();

        await using ChildProcess elector = etcdctl.Start("elect", Election, "etcdctl");

        await elector.Output.WaitForAsync(line => line == "etcdctl", "etcdctl leads");
        (await etcdctl.RunAsync("get", "--prefix", "--keys-only", KeyOf(""))).ShouldContain(KeyOf("a%2Fb"));
    }

    [SkippableTheory]
    [InlineData("somebody's value", "is not a record of Tenure")]
    [InlineData("tenure-record 1 without a line feed", "is damaged")]
    [InlineData("tenure-record 2 later", "has a format that this version of Tenure does not know")]
    public async Task A_key_with_another_value_is_left_alone(string value, string problem)
    {
        Etcdctl etcdctl = await EtcdctlAsync();
        await etcdctl.RunAsync("put", KeyOf("taken"), value);
        IVersionedObject record = await OpenAsync("taken");

        await Should.ThrowAsync<LeaderElectionException>(record.TryWriteAsync(default, expected: null, default));
        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(record.ReadAsync(default));

        refused.Message.ShouldContain(KeyOf("taken"));
        refused.Message.ShouldContain(problem);
        (await etcdctl.RunAsync("get", "--print-value-only", KeyOf("taken"))).ShouldBe([value]);
    }

    [SkippableFact]
    public async Task A_missing_permission_is_named_and_is_enough()
    {
        await using EtcdCompatibleCluster cluster = await StartAsync();
        await EtcdUserSuite.AddUsersAsync(cluster, Election);
        EtcdOptions etcd = new EtcdCoordinator(cluster).Options;
        (etcd.UserName, etcd.Password, etcd.AttemptTimeout) = ("elector", "secret", Deadline);
        using LeaderElection election = LeaderElection.CreateEtcd(Election, etcd);
        IVersionedObject record = election.OpenRecord("checkpoint");
        (await Should.ThrowAsync<LeaderElectionException>(record.ReadAsync(default)))
            .Message.ShouldEndWith($"needs readwrite on the prefix '{KeyOf("")}'");

        await new Etcdctl(cluster.Endpoints).RunAsync(
            "--user", "root:top", "role", "grant-permission", "elections", "--prefix=true", "readwrite", KeyOf(""));

        (await record.TryWriteAsync(default, expected: null, default)).ShouldNotBeNull();
    }

    [SkippableFact]
    public async Task A_member_of_a_group_needs_only_the_prefixes_of_the_seats_and_the_record()
    {
        await using EtcdCompatibleCluster cluster = await StartAsync();
        await EtcdUserSuite.AddUsersAsync(cluster, $"{Election}.seat-");
        await new Etcdctl(cluster.Endpoints).RunAsync(
            "--user", "root:top", "role", "grant-permission", "elections", "--prefix=true", "readwrite", KeyOf(""));
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection(Election)
            .UseEtcd(etcd =>
            {
                etcd.Endpoints.Add(cluster.Members[0].ClientUrl);
                (etcd.UserName, etcd.Password, etcd.AttemptTimeout) = ("elector", "secret", Deadline);
            })
            .RunOnAtMost(1, (_, _, _, lost) =>
            {
                started.TrySetResult();
                return Task.Delay(Timeout.Infinite, lost);
            });
        using IHost host = builder.Build();

        await host.StartAsync();

        await started.Task.WaitAsync(Deadline);
        await host.StopAsync();
    }

    private string KeyOf(string key) => $"tenure-record:{Election}:{key}";

    private async Task<Etcdctl> EtcdctlAsync() => new((await server.Cluster).Endpoints);

    [Trait("Category", "All")]
    public sealed class OnEtcd(FencedKeysOnEtcdTests.Server shared)
        : EtcdRecordTests(shared), IClassFixture<FencedKeysOnEtcdTests.Server>
    {
        protected override async Task<EtcdCompatibleCluster> StartAsync() => await RealEtcdCluster.StartAsync();
    }

    [Trait("Category", "All")]
    public sealed class OnTenure(FencedKeysOnTenureTests.Server shared)
        : EtcdRecordTests(shared), IClassFixture<FencedKeysOnTenureTests.Server>
    {
        protected override async Task<EtcdCompatibleCluster> StartAsync() => await TenureCluster.StartAsync();
    }
}
