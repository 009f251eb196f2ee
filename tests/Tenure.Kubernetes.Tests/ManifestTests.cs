using Microsoft.Extensions.DependencyInjection;
using Tenure.Contract;
using Tenure.Kubernetes.Tests.Servers;

namespace Tenure.Kubernetes.Tests;

/// <summary>
/// Applies the manifests in deploy/kubernetes as a user does. This needs the real API server, because the stand-in
/// knows only Leases.
/// </summary>
[Collection(nameof(KubernetesRecordTests.SharedRealServer))]
public sealed class ManifestTests(KubernetesRecordTests.SharedRealServer shared) : ElectionTestBase
{
    [SkippableFact]
    public async Task The_cluster_is_what_an_api_server_accepts()
    {
        ApiServer server = await shared.Server;

        CommandOutput applied = await Kubectl.ApplyAsync(server, "cluster.yaml");

        applied.Lines.ShouldBe(
            [
                "service/tenure created",
                "service/tenure-members created",
                "poddisruptionbudget.policy/tenure created",
                "statefulset.apps/tenure created",
            ],
            applied.ErrorText);
    }

    /// <summary>The server also validates the names of the variables, which have the dashes of the pods' names.</summary>
    [SkippableFact]
    public async Task The_embedded_cluster_is_what_an_api_server_accepts()
    {
        ApiServer server = await shared.Server;

        CommandOutput applied = await Kubectl.ApplyAsync(server, "embedded.yaml");

        applied.Lines.ShouldBe(
            ["service/report-members created", "poddisruptionbudget.policy/report created", "statefulset.apps/report created"],
            applied.ErrorText);
    }

    [SkippableFact]
    public async Task The_deployment_of_the_production_checklist_is_what_an_api_server_accepts()
    {
        ApiServer server = await shared.Server;
        string manifest = server.Folder["shop.yaml"];
        await File.WriteAllTextAsync(manifest, new ManualPage("docs/start/production.md").Blocks("yaml").Single());

        CommandOutput applied = await Kubectl.RunAsync(server, "apply", "-f", manifest);

        applied.Lines.ShouldBe(["deployment.apps/shop created"], applied.ErrorText);
    }

    [SkippableFact]
    public async Task The_worker_may_do_what_its_election_needs_and_nothing_else()
    {
        ApiServer server = await shared.Server;
        string account = await Kubectl.ApplyWorkerAsync(server);

        LeaderElection candidate = Candidate(
            new KubernetesCoordinator(server, kubernetes => (kubernetes.KubeConfig, kubernetes.Namespace) = (account, "reports")),
            "pod",
            election: "report");
        await using Leadership leadership = await CampaignAsync(candidate);

        leadership.Token.Holder.ShouldBe("pod");
        (await Kubectl.MayAsync(server, "delete", "leases/report")).ShouldBeFalse();
        (await Kubectl.MayAsync(server, "get", "secrets")).ShouldBeFalse();
    }

    /// <summary>The manual's namespace is replaced, because the rights that other tests have granted last.</summary>
    [SkippableFact]
    public async Task The_role_of_the_manual_lets_workers_lead_and_forward()
    {
        ApiServer server = await shared.Server;
        string manifest = server.Folder["manual.yaml"], role = new ManualPage("docs/backends/kubernetes.md").Blocks("yaml").Single();
        await File.WriteAllTextAsync(manifest, role.Replace("reports", "manual", StringComparison.Ordinal));
        (await Kubectl.RunAsync(server, "apply", "-f", manifest)).ErrorText.ShouldBeEmpty();
        string account = server.WriteKubeConfig($"token: {ApiServer.Admin}, as: 'system:serviceaccount:manual:report'");
        await Eventually.IsTrueAsync("the role counts", _ => Kubectl.MayAsync(server, "update", "leases/report", "manual"));

        await ForwardingWorkers.ShouldLeadAndForwardAsync(
            election => election.UseKubernetes(kubernetes => (kubernetes.KubeConfig, kubernetes.Namespace) = (account, "manual")));
    }

    /// <summary>The API server validates the policy, but only a network plugin would enforce it.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task The_role_of_the_worker_permits_a_fast_takeover()
    {
        ApiServer server = await shared.Server;
        string account = await Kubectl.ApplyWorkerAsync(server);
        (await Kubectl.ApplyAsync(server, "worker-beacons.yaml")).Lines
            .ShouldBe(["networkpolicy.networking.k8s.io/report-beacons created"]);
        using TakeoverCandidates pods = new("report", "--backend", "kubernetes", "--kubeconfig", account, "--namespace", "reports");
        try
        {
            await using ChildProcess first = pods.Start("first");
            CommandStart before = await TakeoverCandidates.StartOfAsync(first);
            first.Errors.ToString().ShouldNotContain("waits for the lease");
            await using ChildProcess second = pods.Start("second");
            await TakeoverCandidates.ReadyAsync(second);

            first.Send(Signal.Kill);

            (await TakeoverCandidates.StartOfAsync(second)).Token.ShouldBeGreaterThan(before.Token);
            second.Errors.ToString().ShouldNotContain("waits for the lease");
        }
        finally
        {
            await Kubectl.RunAsync(server, "delete", "lease", "report", "--namespace", "reports");
        }
    }
}
