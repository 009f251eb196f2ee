using Tenure.Contract;

namespace Tenure.Objects.Tests;

public abstract class ObjectPartitionContract(ObjectServer server) : PartitionContract
{
    /// <summary>With a longer lease, the candidates poll less often.</summary>
    protected override TimeSpan Lease => TimeSpan.FromSeconds(10);

    protected override async Task<ICoordinator> CoordinatorAsync() => new BucketCoordinator(await server.BucketAsync());
}

[Collection(nameof(Azurite))]
[Trait("Category", "Long")]
public sealed class AzureBlobsPartitionTests(Azurite server) : ObjectPartitionContract(server);

[Collection(nameof(Minio))]
public sealed class S3PartitionTests(Minio server) : ObjectPartitionContract(server);
