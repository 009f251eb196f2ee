using Tenure.Contract;

namespace Tenure.Kubernetes.Tests;

[Collection(nameof(KubernetesRecordTests.SharedRealServer))]
public sealed class KubernetesScheduleTests(KubernetesRecordTests.SharedRealServer shared) : ScheduleContract
{
    protected override async Task<ICoordinator> CoordinatorAsync() =>
        new KubernetesCoordinator(await shared.Server, kubernetes => kubernetes.AttemptTimeout = Deadline);
}

/// <summary>The API server takes longer to start than these tests take to run, so they share that of the records.</summary>
[CollectionDefinition(nameof(KubernetesRecordTests.SharedRealServer))]
public sealed class RealServerTests : ICollectionFixture<KubernetesRecordTests.SharedRealServer>;
