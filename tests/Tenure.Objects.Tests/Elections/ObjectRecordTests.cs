using Tenure.Contract;

namespace Tenure.Objects.Tests;

/// <summary>The records that an election opens, with the mapping of names to keys that both stores share.</summary>
public abstract class ObjectRecordTests(ObjectServer server) : ElectionRecordContract
{
    protected override async Task<ICoordinator> CoordinatorAsync() => new BucketCoordinator(await server.BucketAsync());

    protected override async Task<bool> TryDeleteAsync(string name)
    {
        await (await server.BucketAsync()).DeleteAsync($"tenure/{Election}.record.{name}");
        return true;
    }
}

[Collection(nameof(Azurite))]
public sealed class AzureBlobsRecordTests(Azurite server) : ObjectRecordTests(server);

[Collection(nameof(Minio))]
public sealed class S3RecordTests(Minio server) : ObjectRecordTests(server)
{
    protected override bool ChecksVersionOfMissingRecord => false;

    /// <summary>
    /// The reason for the one test that is skipped. If this fails on a newer MinIO, remove it with the override above.
    /// The adapter cannot make up for it: the object may be deleted between a read and the write.
    /// </summary>
    [SkippableFact]
    public async Task MinIO_lets_a_late_write_create_a_deleted_record_but_not_replace_a_new_one()
    {
        IVersionedObject record = await OpenAsync("a");
        string? old = await record.TryWriteAsync("first"u8.ToArray(), expected: null, default);
        await TryDeleteAsync("a");

        (await record.TryWriteAsync("late"u8.ToArray(), old.ShouldNotBeNull(), default)).ShouldNotBeNull();

        (await record.TryWriteAsync("later"u8.ToArray(), old, default)).ShouldBeNull();
    }
}
