using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Tenure.Objects.Tests;

/// <summary>The contract on a store with the API of S3.</summary>
[Collection(nameof(Minio))]
public sealed class FencedS3ObjectContractTests(Minio server) : ObjectFenceContract(server, Verb)
{
    public const string Verb = "write-to-fenced-s3-object";
}

/// <summary>
/// The faults of a network and of people, on a store with the API of S3. Amazon's S3 has two more responses than MinIO,
/// and a stand-in gives them.
/// </summary>
[Collection(nameof(Minio))]
public sealed class FencedS3ObjectTests(Minio server) : ObjectStoreTests(server)
{
    private static readonly FencingToken Token = FencingToken.Create("work", 1, "a");

    [SkippableFact]
    public async Task A_conflict_with_a_request_that_is_under_way_is_retried()
    {
        await server.BucketAsync();
        using AmazonResponse client = new(server.Port);
        FencedObject fenced = await FencedObject.ProvisionAsync(new VersionedS3Object(client, S3Bucket.Bucket, "conflict"), "work");

        client.Next = (HttpStatusCode.Conflict, "ConditionalRequestConflict");
        await fenced.WriteAsync("text"u8.ToArray(), Token);

        client.Next.ShouldBeNull();
        (await fenced.ReadAsync()).ShouldBe("text"u8.ToArray());
    }

    [SkippableFact]
    public async Task An_object_that_was_deleted_after_the_check_is_not_created_again()
    {
        IBucket bucket = await server.BucketAsync();
        using AmazonResponse client = new(server.Port);
        FencedObject fenced = await FencedObject.ProvisionAsync(new VersionedS3Object(client, S3Bucket.Bucket, "deleted"), "work");

        await bucket.DeleteAsync("deleted");
        client.Next = (HttpStatusCode.NotFound, "NoSuchKey");

        FenceException missing = await Should.ThrowAsync<FenceException>(fenced.WriteAsync("text"u8.ToArray(), Token));
        missing.Problem.ShouldBe(FenceProblem.NotProvisioned);
    }

    /// <summary>A client whose next write is refused with a response of Amazon's S3.</summary>
    private sealed class AmazonResponse(int port) : AmazonS3Client(S3Bucket.Credentials, S3Bucket.Settings(port))
    {
        public (HttpStatusCode Status, string Code)? Next { get; set; }

        public override Task<PutObjectResponse> PutObjectAsync(PutObjectRequest request, CancellationToken cancellationToken = default)
        {
            if (Next is not { } answer) return base.PutObjectAsync(request, cancellationToken);
            Next = null;
            throw new AmazonS3Exception("refused", ErrorType.Sender, answer.Code, "request", answer.Status);
        }
    }
}
