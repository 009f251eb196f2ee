using Tenure.Protocols;

namespace Tenure.Records;

/// <summary>
/// How a record is stored: the <see cref="RecordHeader"/> with a mark, and then the content unchanged.
/// The mark is random for each write. So a writer recognizes its own write, and an equal content gets a new version
/// also on Consul, Kubernetes and S3.
/// </summary>
internal static class RecordEnvelope
{
    public static byte[] Wrap(ReadOnlyMemory<byte> content, Guid mark) => [.. RecordHeader.Write(mark), .. content.Span];

    /// <param name="name">The record's name, for the error message.</param>
    /// <exception cref="LeaderElectionException">The bytes are no record of this format.</exception>
    public static ReadOnlyMemory<byte> Unwrap(ReadOnlyMemory<byte> stored, string name)
    {
        if (!stored.Span.StartsWith(RecordHeader.AnyFormat)) throw NotARecord(name);
        if (!stored.Span.StartsWith(RecordHeader.ThisFormat))
            throw Damage($"{name} has a format that this version of Tenure does not know, and was not changed; upgrade Tenure");

        return stored[(RecordHeader.Length(stored.Span) ?? throw NotARecord(name))..];
    }

    public static LeaderElectionException NotARecord(string name) =>
        Damage($"{name} is damaged or is not a record of Tenure, and was not changed; use another key, or restore or delete it");

    private static LeaderElectionException Damage(string message) => new(message, isTransient: false) { IsDamage = true };
}
