using System.Buffers;
using System.Globalization;
using Google.Protobuf;

namespace Tenure.Wire.Etcd;

/// <summary>
/// A candidate's key in etcd's election and lock recipes: the election's name, a slash, and the lease's id in
/// hexadecimal. Tenure's own candidates append a dash and the number of their share of the lease.
/// </summary>
/// <param name="NameLength">The length of the election's name, in bytes.</param>
/// <param name="Lease">The lease that the key is named after. The key need not be attached to it any more.</param>
/// <param name="Digits">The number of digits with which the lease's id is written.</param>
internal readonly record struct CandidateKey(int NameLength, long Lease, int Digits)
{
    private const int MaxDigits = 16;

    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdef"u8);

    /// <summary>The leading zero of the share says that the candidate's renewals notice a deletion of the key.</summary>
    public static ByteString Create(string election, long lease, long share) =>
        ByteString.CopyFromUtf8($"{election}/{lease:x}-0{share:x}");

    /// <summary>Returns null if the key does not have the form of a candidate's key.</summary>
    public static CandidateKey? Parse(ReadOnlySpan<byte> key)
    {
        int slash = key.LastIndexOf((byte)'/');
        if (slash <= 0) return null;
        ReadOnlySpan<byte> text = key[(slash + 1)..];

        // A client may choose its lease's id, and Go writes a negative one with a sign.
        bool isNegative = text.StartsWith("-"u8);
        if (isNegative) text = text[1..];
        int dash = text.IndexOf((byte)'-');
        ReadOnlySpan<byte> digits = dash < 0 ? text : text[..dash];
        if (!IsNumber(digits) || (dash >= 0 && !IsNumber(text[(dash + 1)..]))) return null;
        long lease = long.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        return new CandidateKey(slash, isNegative ? -lease : lease, digits.Length);
    }

    private static bool IsNumber(ReadOnlySpan<byte> text) =>
        text.Length is > 0 and <= MaxDigits && !text.ContainsAnyExcept(HexDigits);
}
