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

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_authority_that_is_added_to_the_kubeconfig_or_to_its_file_is_trusted(bool hasFile)
    {
        ApiServer server = await shared.Server;
        using TestAuthority former = new("former");
        string file = server.Folder[$"{Election}.crt"], kubeConfig = Trusting(former.Pem);
        LeaderElection candidate =
            Candidate(new KubernetesCoordinator(server, kubernetes => kubernetes.KubeConfig = kubeConfig), "a", Deadline);
        (await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate))).Message.ShouldContain("is not trusted");

        File.Copy(Trusting($"{former.Pem}\n{server.Certificates.AuthorityPem}"), kubeConfig, overwrite: true);

        await (await CampaignAsync(candidate)).DisposeAsync();

        string Trusting(string pem)
        {
            File.WriteAllText(file, pem);
            string authority = hasFile ? $"certificate-authority: '{file}'" : $"certificate-authority-data: {TestCertificates.Data(pem)}";
            return server.WriteKubeConfig($"token: {ApiServer.Admin}", $"server: '{server.Address}', {authority}");
        }
    }
}
