using Tenure.Contract;

namespace Tenure.Objects.Tests;

public abstract class ObjectScheduleContract(ObjectServer server) : ScheduleContract
{
    /// <summary>With a longer lease, the candidates poll less often.</summary>
    protected override TimeSpan Lease => TimeSpan.FromSeconds(10);

    protected override async Task<ICoordinator> CoordinatorAsync() => new BucketCoordinator(await server.BucketAsync());
}

[Collection(nameof(Azurite))]
[Trait("Category", "Long")]
public sealed class AzureBlobsScheduleTests(Azurite server) : ObjectScheduleContract(server);

[Collection(nameof(Minio))]
public sealed class S3ScheduleTests(Minio server) : ObjectScheduleContract(server);
