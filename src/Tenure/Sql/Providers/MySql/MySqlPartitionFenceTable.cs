namespace Tenure;

/// <summary>The table of fences on MariaDB and MySQL, as the owners of partitions and the jobs of a set use it.</summary>
/// <remarks>
/// <para>
/// A former owner still owns other partitions, and one pooled session serves them in turn. So a session keeps only the
/// marks of its latest transaction, and none after a commit that the fence has made. Two variables of the session have
/// the names of these marks. They are in executable comments, because the drivers would take them for parameters.
/// </para>
/// <para>
/// A condition cannot use variables, so its mark stays. It is a different one, which counts only while the row is locked:
/// a statement with a condition cannot outlive its check.
/// </para>
/// </remarks>
internal sealed class MySqlPartitionFenceTable(string name) : MySqlFenceTable(name)
{
    /// <summary>The servers evaluate the assignments of one SET in their order, so this saves a statement.</summary>
    private const string Release = """
        SET /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_scope, */ 'tenure')),
            /*! @tenure_released */ = RELEASE_LOCK(COALESCE(/*! @tenure_token, */ 'tenure'))
        """;

    private const string Forget = $"{Release}, /*! @tenure_token */ = NULL, /*! @tenure_scope */ = NULL";

    /// <remarks>
    /// A session holds a lock as often as it has taken it. So marks that it takes again outlast the release. Without a row it
    /// takes none, and must not remember any: the next transaction would release its own.
    /// </remarks>
    public override string Lock => field ??= $"""
        {base.Lock}; {Release},
            /*! @tenure_token */ = {IfHeld(Mark("@token", "CONNECTION_ID()"))},
            /*! @tenure_scope */ = {IfHeld(Mark(Election(Name, "@scope"), "CONNECTION_ID()"))}, {MySqlGuards.Hint} = @scope,
            {MySqlGuards.Membership} = @membership
        """;

    public override bool LockNamesMembership => true;

    public override string CommitAfterEffect => $"{Commit}; {Forget}";

    public override bool CommitUnmarks => true;

    public override string Unmark => $"DO 0; {Forget}";

    public override string Holders => $"{Stragglers} UNION {SessionsWith(ConditionMark(Name, "scope"))}";

    protected override bool LockEndsWithSet => true;

    protected override string ConditionScope => ConditionMark(Name, "scope");

    protected override string AndConditionMarks => $"{base.AndConditionMarks} AND GET_LOCK({MySqlGuards.PartitionConditionMark}, 0) = 1";

    public static string ConditionMark(string table, string scope) => $"CONCAT({Election(table, scope)}, '#condition')";

    protected override string MarkOwners(long session) =>
        $"{base.MarkOwners(session)}, IS_USED_LOCK({Mark(ConditionMark(Name, ScopeParameter), $"{session}")})";

    protected override string Take(string mark) => $"GET_LOCK({mark}, 0)";

    /// <remarks>All partitions and jobs share the session's variables.</remarks>
    protected override object MarksOf(FencingToken token) => nameof(MySqlPartitionFenceTable);

    private static string IfHeld(string mark) => $"IF(IS_USED_LOCK({mark}) IS NULL, NULL, {mark})";
}
