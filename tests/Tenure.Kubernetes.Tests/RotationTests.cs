using Tenure.Contract;

namespace Tenure.Kubernetes.Tests;

public sealed class RotationTests(SharedApiServer shared) : ElectionTestBase, IClassFixture<SharedApiServer>
{
    [SkippableFact]
    public async Task A_token_that_is_replaced_in_the_kubeconfig_is_used()
    {
        ApiServer server = await shared.Server;
        string kubeConfig = server.WriteKubeConfig("token: revoked");
        LeaderElection candidate =
            Candidate(new KubernetesCoordinator(server, kubernetes => kubernetes.KubeConfig = kubeConfig), "a", Deadline);
        (await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate))).Message.ShouldContain("401");

        File.Copy(server.KubeConfig, kubeConfig, overwrite: true);

        await (await CampaignAsync(candidate)).DisposeAsync();
    }
}
