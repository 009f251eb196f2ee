using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;

namespace Tenure;

/// <summary>A blob in Azure Blob Storage. It holds an election or a <see cref="FencedObject"/>.</summary>
public sealed class VersionedBlob : IVersionedObject, IListableStore
{
    private readonly BlobClient _blob;

    /// <param name="blob">The blob. Its container must exist.</param>
    public VersionedBlob(BlobClient blob)
    {
        ArgumentNullException.ThrowIfNull(blob);
        _blob = blob;
    }

    /// <summary>The container and the blob. The blob's address may contain a signature, so it is not used.</summary>
    public string Name => $"{_blob.BlobContainerName}/{_blob.Name}";

    /// <inheritdoc/>
    public async Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            BlobDownloadResult found = await _blob.DownloadContentAsync(cancellationToken).ConfigureAwait(false);
            return new VersionedContent(found.Content.ToMemory(), found.Details.ETag.ToString());
        }
        catch (RequestFailedException exception) when (exception.ErrorCode == BlobErrorCode.BlobNotFound)
        {
            return null;
        }
    }

    async Task<IReadOnlyList<string?>> IListableStore.ListNamesAsync(string ending, CancellationToken cancellationToken)
    {
        AsyncPageable<BlobHierarchyItem> items = _blob.GetParentBlobContainerClient().GetBlobsByHierarchyAsync(
            BlobTraits.None, BlobStates.None, delimiter: "/", ObjectKey.PrefixOf(_blob.Name), cancellationToken);
        List<string?> names = [];
        await foreach (Page<BlobHierarchyItem> page in items.AsPages().ConfigureAwait(false))
            names.AddRange(ObjectKey.NamesOf(page.Values.Where(item => item.IsBlob).Select(item => item.Blob.Name), ending));
        return names;
    }

    /// <inheritdoc/>
    public async Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        BlobRequestConditions conditions = expected is null
            ? new() { IfNoneMatch = ETag.All }
            : new() { IfMatch = new ETag(expected) };
        try
        {
            BlobContentInfo written = await _blob.UploadAsync(
                BinaryData.FromBytes(content), new BlobUploadOptions { Conditions = conditions }, cancellationToken)
                .ConfigureAwait(false);
            return written.ETag.ToString();
        }
        catch (RequestFailedException exception) when (IsRefusal(exception.ErrorCode))
        {
            return null;
        }
    }

    /// <summary>
    /// Returns false if the service has rejected the request itself, for example because of a missing container or
    /// permission. Timeouts, throttling, and server and network errors are transient.
    /// </summary>
    public bool IsTransient(Exception exception) =>
        exception is not RequestFailedException { Status: >= 400 and < 500 and not (408 or 429) };

    /// <summary>
    /// The status alone is not enough: a blob that somebody has leased gets 412, too, and that does not
    /// change when the caller reads the blob again.
    /// </summary>
    private static bool IsRefusal(string? code) =>
        code == BlobErrorCode.ConditionNotMet || code == BlobErrorCode.BlobAlreadyExists || code == BlobErrorCode.BlobNotFound;
}
