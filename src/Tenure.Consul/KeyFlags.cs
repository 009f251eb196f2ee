namespace Tenure.Consul;

/// <summary>
/// The flags that mark the key of an election, as Consul's own locks have flags of their own. After a lift they also
/// contain the number that is added to the key's index to make the token. Only the holder of the lock changes it.
/// Versions that do not know offsets refuse such a key, so they never lead with a low token.
/// </summary>
internal static class KeyFlags
{
    /// <summary>The word "tenure" in ASCII.</summary>
    public const ulong Plain = 0x74_65_6E_75_72_65;

    /// <summary>The letter "t" in the highest byte, above the offset.</summary>
    private const ulong Lifted = 0x74UL << 56;

    public static ulong Of(long offset) => offset == 0 ? Plain : Lifted + (ulong)offset;

    /// <summary>Returns the offset, or null if the key is not an election's.</summary>
    public static long? OffsetOf(ulong flags) => flags switch
    {
        Plain => 0,
        > Lifted and <= Lifted + TokenOffset.Max => (long)(flags - Lifted),
        _ => null,
    };
}
