namespace Tenure.Kubernetes.Tests;

[Trait("Category", "All")]
public sealed class KubernetesRunTests(SharedApiServer shared) : MixedVersionSuite, IClassFixture<SharedApiServer>
{
    protected override async Task<string[]> PlaceAsync() => ["--kubeconfig", (await shared.Server).KubeConfig, "--namespace", "default"];
}
