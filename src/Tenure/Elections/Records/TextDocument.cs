using System.Text;

namespace Tenure.Records;

/// <summary>A record with a word or a number in ASCII.</summary>
internal sealed class TextDocument(IVersionedObject record) : Document<string?>(record)
{
    protected override string? Missing => null;

    protected override string Parse(ReadOnlySpan<byte> content) => Encoding.ASCII.GetString(content);

    protected override byte[] Serialize(string? state) => Encoding.ASCII.GetBytes(state!);
}
