using Amazon.S3;
using Amazon.S3.Model;

namespace Tenure;

/// <summary>
/// An object in Amazon S3, or in another store with the same API that checks <c>If-Match</c> when it writes. It holds
/// an election or a <see cref="FencedObject"/>.
/// </summary>
public sealed class VersionedS3Object : IVersionedObject, IListableStore
{
    private readonly IAmazonS3 _client;
    private readonly string _bucket;
    private readonly string _key;

    /// <param name="client">The client. It stays yours, so dispose of it yourself.</param>
    /// <param name="bucket">The bucket, which must exist.</param>
    /// <param name="key">The object's key in the bucket.</param>
    public VersionedS3Object(IAmazonS3 client, string bucket, string key)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(bucket);
        ArgumentException.ThrowIfNullOrEmpty(key);
        (_client, _bucket, _key) = (client, bucket, key);
    }

    /// <summary>
    /// Changes each write request before it is sent, for example to set its encryption, or
    /// <see cref="PutObjectRequest.DisablePayloadSigning"/> for Cloudflare R2. The bucket, the key, the content and the
    /// condition are set afterwards.
    /// </summary>
    public Action<PutObjectRequest>? ConfigureWrite { get; init; }

    /// <inheritdoc/>
    public string Name => $"{_bucket}/{_key}";

    /// <inheritdoc/>
    public async Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            using GetObjectResponse found =
                await _client.GetObjectAsync(_bucket, _key, cancellationToken).ConfigureAwait(false);
            using MemoryStream content = new();
            await found.ResponseStream.CopyToAsync(content, cancellationToken).ConfigureAwait(false);
            return new VersionedContent(content.ToArray(), found.ETag);
        }
        catch (AmazonS3Exception exception) when (exception.ErrorCode == "NoSuchKey")
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public async Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        // Other stores may reject the SDK's default checksum, or store its trailer as content. The signature covers the content too.
        Immediate.PutObjectRequest request = new() { DisableDefaultChecksumValidation = _client.Config?.ServiceURL is not null };
        ConfigureWrite?.Invoke(request);
        request.BucketName = _bucket;
        request.Key = _key;
        request.InputStream = new MemoryStream(content.ToArray());
        request.IfMatch = expected;
        request.IfNoneMatch = expected is null ? "*" : null;
        try
        {
            return (await _client.PutObjectAsync(request, cancellationToken).ConfigureAwait(false)).ETag;
        }
        catch (AmazonS3Exception exception) when (IsRefusal(exception.ErrorCode))
        {
            return null;
        }
    }

    /// <summary>
    /// Returns false if the service has rejected the request itself, for example because of a missing bucket or
    /// permission, or a wrong region. Timeouts, throttling, expired credentials, and server and network errors are
    /// transient.
    /// </summary>
    public bool IsTransient(Exception exception) =>
        exception is not AmazonS3Exception rejected
        || (int)rejected.StatusCode is not (301 or 400 or 401 or 403 or 404 or 405 or 501)
        || rejected.ErrorCode is "RequestTimeout" or "IncompleteBody" or "BadDigest" or "RequestTimeTooSkewed"
            or "ExpiredToken" or "TokenRefreshRequired" or "ThrottlingException" or "KMS.ThrottlingException";

    async Task<IReadOnlyList<string?>> IListableStore.ListNamesAsync(string ending, CancellationToken cancellationToken)
    {
        ListObjectsV2Request request = new() { BucketName = _bucket, Prefix = ObjectKey.PrefixOf(_key), Delimiter = "/" };
        List<string?> names = [];
        do
        {
            ListObjectsV2Response page = await _client.ListObjectsV2Async(request, cancellationToken).ConfigureAwait(false);
            names.AddRange(ObjectKey.NamesOf(page.S3Objects?.Select(found => found.Key) ?? [], ending));
            request.ContinuationToken = page.NextContinuationToken;
        }
        while (!string.IsNullOrEmpty(request.ContinuationToken));
        return names;
    }

    /// <summary>
    /// S3 responds with 412 to another version, 404 to a deleted object, and 409 while somebody else writes or deletes it.
    /// </summary>
    private static bool IsRefusal(string code) => code is "PreconditionFailed" or "NoSuchKey" or "ConditionalRequestConflict";

    private static class Immediate
    {
        /// <summary>
        /// Sends its content without first asking the server, which would double the time of each renewal. The SDK finds a request's
        /// endpoint by the name of its class, so that must stay the same.
        /// </summary>
        public sealed class PutObjectRequest : Amazon.S3.Model.PutObjectRequest
        {
            protected override bool Expect100Continue => false;
        }
    }
}
