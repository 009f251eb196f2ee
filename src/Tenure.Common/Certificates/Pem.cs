using System.Security.Cryptography;

namespace Tenure.Certificates;

/// <summary>Reads the blocks of a PEM text (RFC 7468), and ignores everything between them.</summary>
internal static class Pem
{
    /// <summary>Returns the well-formed blocks in their order.</summary>
    public static IReadOnlyList<(string Label, byte[] Content)> Blocks(string text)
    {
        // Go allows header lines such as "Comment: ..." inside a block, and the framework does not. Base64 has no colon.
        ReadOnlySpan<char> rest = string.Join('\n', text.Split('\n', '\r', '\uFEFF').Where(line => !line.Contains(':')));
        List<(string, byte[])> blocks = [];
        while (PemEncoding.TryFind(rest, out PemFields block))
        {
            blocks.Add((rest[block.Label].ToString(), Convert.FromBase64String(rest[block.Base64Data].ToString())));
            rest = rest[block.Location.End..];
        }

        return blocks;
    }
}
