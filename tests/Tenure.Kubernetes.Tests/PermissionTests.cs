using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Contract;
using Tenure.Kubernetes.Tests.Servers;

namespace Tenure.Kubernetes.Tests;

/// <summary>
/// What a candidate must be allowed to do, and what is said when it is not. Each test has a server of its own, for
/// grants last.
/// </summary>
public sealed class PermissionTests : ElectionTestBase
{
    [SkippableTheory]
    [InlineData("get", "create", "update", "watch")]
    [InlineData("create", "get", "update", "watch")]
    [InlineData("update", "get", "create", "watch")]
    public async Task A_permission_that_is_missing_is_reported_with_the_thing_and_the_rule(string missing, params string[] granted)
    {
        await using ApiServer server = await ChosenApiServer.StartAsync();
        await server.GrantAsync(granted);

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(NewCandidate(server, "a")));

        refused.Message.ShouldContain(
            $"User \"candidate\" cannot {missing} resource \"leases\" in API group \"coordination.k8s.io\" in the "
            + "namespace \"default\" (403 Forbidden)");
        refused.Message.ShouldContain(
            "the candidate needs the permissions get, create, update and watch on leases.coordination.k8s.io there");
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_role_that_names_only_the_elections_Lease_is_enough_and_survives_a_restart()
    {
        await using ApiServer server = await ChosenApiServer.StartAsync();
        await server.GrantAsync(["get", "update", "watch"], Election);
        await server.GrantAsync(["create"]);
        TimeSpan lease = TimeSpan.FromSeconds(20);
        Leadership first = await CampaignAsync(NewCandidate(server, "a", lease));
        LeaderElection waiting = NewCandidate(server, "b", lease);
        (await waiting.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", first.Token.Number));
        Task<Leadership> next = CampaignAsync(waiting);

        await server.KillAsync();
        await server.ServeAsync();

        await first.DisposeAsync();
        await (await next.WaitAsync(Deadline)).DisposeAsync();
    }

    [SkippableFact]
    public async Task The_Leases_in_the_manual_are_all_that_a_startup_step_asks_for()
    {
        await using StandInApiServer server = new();
        await server.ServeAsync();
        string row = File.ReadLines(Path.Combine(SourceTree.Root, "docs", "reference", "permissions.md"))
            .Single(line => line.StartsWith("| a [startup step]", StringComparison.Ordinal));
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddTenure("report")
            .WithoutDatabase(election => election.UseKubernetes(kubernetes => kubernetes.KubeConfig = server.KubeConfig))
            .RunAtStartup<IServiceProvider>("schema", (_, _) => Task.CompletedTask, step => step.Version = "1");
        using IHost host = builder.Build();

        await host.RunStartupStepsAsync();

        lock (server.Asked)
        {
            server.Asked.Select(request => request.Split(' ')[1]).Except(["", "report", "tenure.tenure-record.applications"])
                .ShouldBe(row.Split('`').Where(word => word.StartsWith("report.", StringComparison.Ordinal)), ignoreOrder: true);
        }
    }

    private LeaderElection NewCandidate(ApiServer server, string id, TimeSpan? lease = null)
    {
        string config = server.WriteKubeConfig($"token: {ApiServer.Candidate}");
        return Candidate(new KubernetesCoordinator(server, kubernetes => kubernetes.KubeConfig = config), id, lease);
    }
}
