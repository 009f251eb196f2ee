namespace Tenure;

/// <summary>The members of an embedded cluster, as one of them sees them.</summary>
/// <param name="Spare">How many more voters may fail. It is negative without a majority.</param>
internal sealed record MemberList(IReadOnlyList<MemberRow> Rows, int Spare)
{
    public string Tolerance => Spare < 0 ? "too few work" : Spare == 0 ? "no more may fail" : $"{Spare} more may fail";

    public string Describe(bool withLag) => $"the members {string.Join(", ", Rows.Select(row => row.Describe(withLag)))}; {Tolerance}";
}

/// <param name="Fault">What keeps the member from serving, as a sentence without its subject; null if nothing does.</param>
internal sealed record MemberRow(string Name, string Address, string Role, string? Fault)
{
    /// <summary>How far the member is behind its leader; null with a <see cref="Fault"/>.</summary>
    public long? LagMilliseconds { get; init; }

    public string Describe(bool withLag) =>
        $"'{Name}' ({Role}{(Fault is not null ? $", {Fault}" : withLag ? $", lag {LagMilliseconds} ms" : "")})";
}
