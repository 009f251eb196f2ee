namespace Tenure.Tests.Records;

internal static class RecordOverwrite
{
    /// <summary>Replaces the record. It retries, because a replica that checks its rights may write after the read.</summary>
    public static Task OverwriteAsync(this IVersionedObject record, ReadOnlyMemory<byte> content) => Eventually.IsTrueAsync(
        "the record is overwritten",
        async end => await record.TryWriteAsync(content, (await record.ReadAsync(end))!.Version, end) is not null);
}
