using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Specialized;

namespace Tenure.Objects.Tests;

/// <summary>The contract on Azure Blob Storage.</summary>
[Collection(nameof(Azurite))]
[Trait("Category", "Long")]
public sealed class FencedBlobContractTests(Azurite server) : ObjectFenceContract(server, Verb)
{
    public const string Verb = "write-to-fenced-blob";
}

/// <summary>The faults of a network and of people, on Azure Blob Storage.</summary>
[Collection(nameof(Azurite))]
public sealed class FencedBlobTests(Azurite server) : ObjectStoreTests(server)
{
    private static readonly FencingToken Token = FencingToken.Create("work", 1, "a");

    [Fact]
    public void The_signature_in_an_address_is_not_in_the_name() =>
        new VersionedBlob(new BlobClient(new Uri("http://127.0.0.1/account/reports/may.json?sig=secret"))).Name
            .ShouldBe("reports/may.json");

    /// <summary>The blob answers 412, as to another version. Only the error's code tells the two apart.</summary>
    [SkippableFact]
    public async Task A_blob_that_somebody_has_leased_is_an_error_at_once()
    {
        await server.BucketAsync();
        BlobClient blob = new AzureContainer(server.Port).Client.GetBlobClient("leased");
        FencedObject fenced = await FencedObject.ProvisionAsync(new VersionedBlob(blob), "work");
        await blob.GetBlobLeaseClient().AcquireAsync(TimeSpan.FromSeconds(-1));

        RequestFailedException refused = await Should.ThrowAsync<RequestFailedException>(fenced.WriteAsync("text"u8.ToArray(), Token));

        refused.ErrorCode.ShouldBe("LeaseIdMissing");
    }

    [SkippableFact]
    public async Task An_object_that_was_deleted_after_the_check_is_not_created_again()
    {
        IBucket bucket = await server.BucketAsync();
        FencedObject fenced = await FencedObject.ProvisionAsync(bucket.Open("deleted"), "work");
        await bucket.DeleteAsync("deleted");

        FenceException missing = await Should.ThrowAsync<FenceException>(fenced.WriteAsync("text"u8.ToArray(), Token));

        missing.Problem.ShouldBe(FenceProblem.NotProvisioned);
        (await bucket.Open("deleted").ReadAsync(default)).ShouldBeNull();
    }
}
