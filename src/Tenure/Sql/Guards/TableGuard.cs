namespace Tenure;

/// <summary>An election or a group whose present tokens a guard accepts.</summary>
/// <param name="Name">The name of the election or the group.</param>
/// <param name="IsGroup">Whether the tokens are those of its partitions.</param>
/// <param name="Column">The column with a row's partition, written as in SQL; null if each partition may change all rows.</param>
internal sealed record GuardWriter(string Name, bool IsGroup, string? Column = null)
{
    /// <summary>The key of the election's fence, or the start of the key of each partition's fence.</summary>
    public string Key => IsGroup ? GroupRows.PrefixOf(Name) : Uri.EscapeDataString(Name);
}

/// <summary>The guard of one table, in any database.</summary>
/// <param name="Table">The guarded table, written as in SQL.</param>
/// <param name="Fences">The table of fences.</param>
/// <param name="Writers">Those who may write.</param>
/// <param name="AllowsInserts">Whether an insertion needs no token.</param>
internal sealed record TableGuard(string Table, string Fences, IReadOnlyList<GuardWriter> Writers, bool AllowsInserts)
{
    public const string Fix = "Write in its work, with FenceDbContext or SqlFence.";

    public static readonly string[] AllEvents = ["INSERT", "UPDATE", "DELETE"];

    public string[] Events => AllowsInserts ? AllEvents[1..] : AllEvents;

    /// <summary>The partition columns, without their quotes.</summary>
    public IEnumerable<string> Columns =>
        Writers.Select(writer => writer.Column).OfType<string>().Select(column => SqlName.Parse(column).Text);

    /// <summary>Any writer but a group may be a job set. These are the starts of the keys of its memberships.</summary>
    public IEnumerable<string> MembershipPrefixes =>
        Writers.Where(writer => !writer.IsGroup).Select(writer => FenceRow.MembershipPrefix(writer.Name));

    /// <summary>The error for a write without the token. It is short, because MySQL allows only 128 characters.</summary>
    public string Refusal => $"Only {string.Join(" or ", Writers.Select(Describe))} may change {SqlName.Parse(Table).Text}. {Fix}";

    private static string Describe(GuardWriter writer) => writer switch
    {
        { IsGroup: false } => $"the leader of '{writer.Name}'",
        { Column: null } => $"an owner in '{writer.Name}'",
        _ => $"the row's owner in '{writer.Name}'",
    };
}
