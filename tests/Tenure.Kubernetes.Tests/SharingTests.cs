using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Contract;
using Tenure.Kubernetes.Tests.Servers;

namespace Tenure.Kubernetes.Tests;

/// <summary>The elections of one host share their connections and credentials.</summary>
public sealed class SharingTests(SharedApiServer shared) : ElectionTestBase, IClassFixture<SharedApiServer>
{
    private readonly ServiceCollection _services = new();
    private ServiceProvider? _host;

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_host is not null) await _host.DisposeAsync();
    }

    [SkippableFact]
    public async Task Two_hundred_elections_need_few_connections_and_one_run_of_the_plugin()
    {
        ApiServer server = await shared.Server;
        using Relay relay = new(new Uri(server.Address).Port);
        string plugin = server.Folder[Election];
        await File.WriteAllTextAsync(plugin, $$"""
            echo >>"$0.runs"
            echo '{ "apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential",'
            echo '  "status": { "token": "{{ApiServer.Admin}}" } }'
            """);
        string[] names = Add(200, server.WriteKubeConfig(
            $"exec: {{ apiVersion: client.authentication.k8s.io/v1, command: sh, args: ['{plugin}'] }}",
            $"server: 'https://127.0.0.1:{relay.Port}', certificate-authority-data: {server.Certificates.AuthorityData}"));

        await Task.WhenAll(names.Select(name => CampaignAsync(Hosted(name))));

        relay.Connections.ShouldBeLessThan(10, "a server may allow only 100 streams on a connection");
        (await File.ReadAllLinesAsync(plugin + ".runs")).Length.ShouldBe(1);
    }

    [SkippableFact]
    public async Task Another_kubeconfig_uses_its_own_credentials()
    {
        ApiServer server = await shared.Server;
        string permitted = Add(1, server.KubeConfig)[0];
        string refused = Add(1, server.WriteKubeConfig("token: wrong"))[0];

        await Hosted(permitted).GetLeaderAsync();

        (await Should.ThrowAsync<LeaderElectionException>(Hosted(refused).GetLeaderAsync().AsTask())).Message.ShouldContain("401");
    }

    [SkippableFact]
    public async Task All_elections_use_a_token_that_one_has_reloaded()
    {
        ApiServer server = await shared.Server;
        string kubeConfig = server.WriteKubeConfig("token: revoked");
        LeaderElection[] candidates = [.. Add(10, kubeConfig).Select(Hosted)];
        File.Copy(server.KubeConfig, kubeConfig, overwrite: true);

        LeaderInfo?[] leaders = await Task.WhenAll(candidates.Select(candidate => candidate.GetLeaderAsync().AsTask()));

        leaders.ShouldAllBe(leader => leader == null);
    }

    [SkippableFact]
    public async Task A_disposed_candidate_stops_and_its_neighbour_continues()
    {
        LeaderElection[] candidates = [.. Add(2, (await shared.Server).KubeConfig).Select(Hosted)];
        Leadership neighbour = await CampaignAsync(candidates[1]);
        await using IAsyncEnumerator<LeaderInfo?> leaders = candidates[0].ObserveAsync().GetAsyncEnumerator();
        await leaders.MoveNextAsync();
        Task change = leaders.MoveNextAsync().AsTask();

        candidates[0].Dispose();

        (await Should.ThrowAsync<LeaderElectionException>(change.WaitAsync(Deadline))).Message.ShouldContain("disposed of");
        await neighbour.ResignAsync();
        (await candidates[1].GetLeaderAsync()).ShouldBeNull();
    }

    [SkippableTheory]
    [InlineData(4, 60)]
    [InlineData(240, 1)]
    [Trait("Category", "Liveness")]
    public async Task Renewals_leave_a_connection_that_hangs(int leaseSeconds, int timeoutSeconds)
    {
        await using StandInApiServer server = new();
        await server.ServeAsync();
        using LeaderElection candidate = KubernetesElection.Create(
            Election,
            new() { KubeConfig = server.KubeConfig, AttemptTimeout = TimeSpan.FromSeconds(timeoutSeconds) },
            new() { LeaseDuration = TimeSpan.FromSeconds(leaseSeconds), RenewInterval = TimeSpan.FromSeconds(0.4) });
        Leadership leadership = await CampaignAsync(candidate);

        HangNextConnection(server);

        for (int renewal = 0; renewal < 2; renewal++) await RenewedAsync(leadership).WaitAsync(Deadline / 3);
    }

    /// <summary>It uses reads, because a renewal also opens a connection whenever the thread pool is busy.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Requests_leave_a_new_connection_that_hangs()
    {
        await using StandInApiServer server = new();
        await server.ServeAsync();
        using LeaderElection candidate = KubernetesElection.Create(
            Election,
            new() { KubeConfig = server.KubeConfig, AttemptTimeout = Deadline },
            new() { LeaseDuration = TimeSpan.FromSeconds(4) });
        HangNextConnection(server);
        List<Task> reads = [];
        long began = Stopwatch.GetTimestamp();

        await UntilAsync("a response", () =>
        {
            // With more requests than a connection has streams, the client would open another one anyway.
            if (reads.Count <= Stopwatch.GetElapsedTime(began).TotalSeconds)
                reads.Add(candidate.GetLeaderAsync().AsTask());
            return Task.FromResult(reads.Exists(read => read.IsCompletedSuccessfully));
        }).WaitAsync(Deadline / 2);
    }

    [SkippableFact]
    public async Task A_connection_that_took_much_of_a_lease_to_open_is_used_again()
    {
        ApiServer server = await shared.Server;
        using Relay relay = new(new Uri(server.Address).Port) { ConnectDelay = TimeSpan.FromSeconds(2) };
        string kubeConfig = server.WriteKubeConfig(
            $"token: {ApiServer.Admin}",
            $"server: 'https://127.0.0.1:{relay.Port}', "
            + $"certificate-authority-data: {server.Certificates.AuthorityData}");
        using LeaderElection candidate = KubernetesElection.Create(
            Election,
            new() { KubeConfig = kubeConfig, AttemptTimeout = Deadline },
            new() { LeaseDuration = TimeSpan.FromSeconds(4) });

        await candidate.GetLeaderAsync();
        await candidate.GetLeaderAsync();

        relay.Connections.ShouldBe(1);
    }

    private static void HangNextConnection(StandInApiServer server)
    {
        string? hanging = null;
        server.Intercept = async request =>
        {
            hanging ??= request.Connection.Id;
            if (request.Connection.Id == hanging) await Task.Delay(Timeout.Infinite, request.RequestAborted);
            return false;
        };
    }

    private string[] Add(int count, string kubeConfig)
    {
        string[] names = [.. Enumerable.Range(0, count).Select(_ => $"sharing-{Guid.NewGuid():n}")];
        foreach (string name in names)
        {
            _services.AddLeaderElection(name).Configure(options => options.LeaseDuration = Deadline * 4).UseKubernetes(options =>
            {
                options.KubeConfig = kubeConfig;
                options.AttemptTimeout = Deadline;
            });
        }

        return names;
    }

    private LeaderElection Hosted(string name) =>
        (LeaderElection)(_host ??= _services.BuildServiceProvider()).GetRequiredKeyedService<ILeaderElection>(name);
}
