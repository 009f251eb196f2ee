namespace Tenure.Raft;

/// <summary>
/// A set of members, with one bit for each position in <see cref="Configuration.Members"/>. It is a set, so that an
/// response that arrives twice counts only once.
/// </summary>
internal readonly record struct VoterSet(UInt128 Bits)
{
    /// <summary>The number of bits. Real clusters have 3, 5 or 7 members.</summary>
    public const int MaxMembers = 128;

    public int Count => (int)UInt128.PopCount(Bits);

    public bool Contains(int member) => (Bits >> member & 1) == 1;

    /// <param name="member">A member's position. A negative number means no member, and adds nothing.</param>
    public VoterSet With(int member) => member < 0 ? this : new(Bits | (UInt128.One << member));

    public VoterSet And(VoterSet other) => new(Bits & other.Bits);

    public void Describe(ref StateHash hash)
    {
        hash.Add((ulong)Bits);
        hash.Add((ulong)(Bits >> 64));
    }
}
