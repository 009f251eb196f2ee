using Tenure.Contract;

namespace Tenure.Kubernetes.Tests;

[Collection(nameof(KubernetesRecordTests.SharedRealServer))]
public sealed class KubernetesPartitionTests(KubernetesRecordTests.SharedRealServer shared) : PartitionContract
{
    protected override async Task<ICoordinator> CoordinatorAsync() =>
        new KubernetesCoordinator(await shared.Server, kubernetes => kubernetes.AttemptTimeout = Deadline);
}
