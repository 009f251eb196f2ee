using System.Text.Json.Nodes;
using Tenure.Contract;

namespace Tenure.Kubernetes.Tests;

/// <summary>
/// A candidate of client-go beside ours, on the same Lease: kube-scheduler, which stands for election with it. There is
/// no stand-in for that.
/// </summary>
[Collection(nameof(KubernetesRecordTests.SharedRealServer))]
public sealed class ClientGoTests(KubernetesRecordTests.SharedRealServer shared) : ElectionTestBase
{
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Each_respects_the_other_and_takes_over_what_the_other_gives_back_or_leaves()
    {
        ApiServer server = await shared.Server;
        LeaderElection ours = Candidate(new KubernetesCoordinator(server), "a");
        Leadership first = await CampaignAsync(ours);
        await using ChildProcess scheduler = StartScheduler(server);
        await UntilAsync("client-go waits", () => Task.FromResult(scheduler.Errors.Lines.Any(
            line => line.Contains("attempting to acquire leader lease", StringComparison.Ordinal))));
        for (int renewal = 0; renewal < 6; renewal++) await RenewedAsync(first);

        await first.ResignAsync();
        await UntilAsync("client-go leads", async () => (await ours.GetLeaderAsync())?.CandidateId is not (null or "a"));
        (await ours.GetLeaderAsync())!.TokenNumber.ShouldBe(0);
        Task<Leadership> next = CampaignAsync(ours);
        string? renewTime = await RenewTimeAsync(server);
        await UntilAsync("client-go has renewed, and we wait", async () => await RenewTimeAsync(server) != renewTime);
        next.IsCompleted.ShouldBeFalse();

        scheduler.Send(Signal.Kill);
        await using Leadership second = await next.WaitAsync(Deadline);
        second.Token.ShouldBeGreaterThan(first.Token);
        ((int)(await server.ReadAsync(Election))!["spec"]!["leaseTransitions"]!).ShouldBe(3);
    }

    private async Task<string?> RenewTimeAsync(ApiServer server) =>
        (string?)((JsonObject)(await server.ReadAsync(Election))!)["spec"]!["renewTime"];

    private ChildProcess StartScheduler(ApiServer server) => ChildProcess.Start(RealApiServer.Program("kube-scheduler"),
        ["--kubeconfig", server.KubeConfig, "--authentication-kubeconfig", server.KubeConfig,
         "--authorization-kubeconfig", server.KubeConfig,
        "--secure-port", "0", "--leader-elect", "--leader-elect-resource-lock", "leases", "-v", "2",
        "--leader-elect-resource-namespace", "default", "--leader-elect-resource-name", Election,
        "--leader-elect-lease-duration", "3s", "--leader-elect-renew-deadline", "2s", "--leader-elect-retry-period", "500ms"]);
}
