namespace Tenure.Tests.Records;

internal static class RecordOverwrite
{
    /// <summary>A running replica may write between the read and the write, for example to check its rights.</summary>
    public static Task OverwriteAsync(this IVersionedObject record, ReadOnlyMemory<byte> content) => Eventually.IsTrueAsync(
        "the record is overwritten",
        async end => await record.TryWriteAsync(content, (await record.ReadAsync(end))!.Version, end) is not null);
}
