namespace Tenure.Kubernetes.Tests;

public sealed class KubernetesRunTests(SharedApiServer shared) : MixedVersionSuite, IClassFixture<SharedApiServer>
{
    protected override async Task<string[]> PlaceAsync() => ["--kubeconfig", (await shared.Server).KubeConfig, "--namespace", "default"];

    [SkippableTheory]
    [InlineData(TwoAddresses.Fault.Refuses)]
    [InlineData(TwoAddresses.Fault.Hangs)]
    [InlineData(TwoAddresses.Fault.Closes)]
    public async Task A_name_leads_to_its_next_address_if_the_first_does_not_serve(TwoAddresses.Fault fault)
    {
        ApiServer server = await shared.Server;
        using TwoAddresses name = new(new Uri(server.Address).Port, fault);
        string cluster = $"server: 'https://{name.Address}', certificate-authority-data: {server.Certificates.AuthorityData}";

        await name.ShouldLeadAsync("--kubeconfig", server.WriteKubeConfig($"token: {ApiServer.Admin}", cluster));
    }
}
