using Tenure.Contract;

namespace Tenure.Objects.Tests;

public abstract class ObjectGroupFenceTests(ObjectServer server) : GroupFenceContract<GroupFence<FencedObject>>
{
    protected override int BatchSize => TestRun.Choose(5, 20);

    protected override async Task<GroupFence<FencedObject>> OpenAsync()
    {
        IBucket bucket = await server.BucketAsync();
        return FencedObject.ForGroup(Group, name => bucket.Open($"{Group}/{name}"));
    }

    protected override Task ProvisionAsync(GroupFence<FencedObject> fence) => fence.ProvisionAsync();

    protected override async Task WriteAsync(GroupFence<FencedObject> fence, FencingToken token) =>
        await fence.For(token).WriteAsync(new byte[1], token);
}

[Collection(nameof(Azurite))]
public sealed class BlobGroupFenceTests(Azurite server) : ObjectGroupFenceTests(server);

[Collection(nameof(Minio))]
public sealed class S3GroupFenceTests(Minio server) : ObjectGroupFenceTests(server);
