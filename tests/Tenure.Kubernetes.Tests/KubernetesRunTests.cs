namespace Tenure.Kubernetes.Tests;

public sealed class KubernetesRunTests(SharedApiServer shared) : MixedVersionSuite, IClassFixture<SharedApiServer>
{
    protected override async Task<string[]> PlaceAsync() => ["--kubeconfig", (await shared.Server).KubeConfig, "--namespace", "default"];
}
