namespace Tenure.Kubernetes.Tests;

public sealed class KubernetesSampleTests(SharedApiServer shared) : SampleSuite, IClassFixture<SharedApiServer>
{
    protected override string Sample => "KubernetesWorker";

    protected override async Task<string[]> ArgumentsAsync() => ["--kubeconfig", (await shared.Server).KubeConfig];
}
