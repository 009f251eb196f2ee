namespace Tenure;

/// <summary>Guards on SQL Server. They are not tested against a real server.</summary>
/// <remarks>
/// A transaction shows its token by the mark of <see cref="SqlServerFenceTable"/>, which ends when the pool resets the session. A
/// condition can take no mark, so the trigger looks for its token in the text of the batch. It finds the row without a lock,
/// because the next leader could not end a refused request that holds one. In a trigger, even the session's own batch needs a
/// permission, whose error would hide the guard's.
/// </remarks>
internal sealed class SqlServerGuards : SqlGuards
{
    public override string BeginBypass => "EXEC sp_set_session_context 'tenure.bypass', 1;";

    public override string EndBypass => "EXEC sp_set_session_context 'tenure.bypass', NULL;";

    /// <remarks>CREATE TRIGGER must be the first statement of its batch.</remarks>
    public override string Create(TableGuard guard) => guard.Writers.Any(writer => writer.Column is not null)
        ? throw new NotSupportedException($"On SQL Server, the guard of {guard.Table} cannot check a partition column: leave it out.")
        : $"EXEC (N{Quote(CreateTrigger(guard, new SqlServerFenceTable(guard.Fences)))});";

    public override string Drop(string table) => $"DROP TRIGGER IF EXISTS {Trigger(table)};";

    public override string FindTable(TableGuard guard) =>
        $"SELECT 1 WHERE OBJECT_ID(N{Quote(guard.Table)}, 'U') IS NOT NULL";

    public override string Find(TableGuard guard, string change) => $"""
        SELECT 1 FROM sys.triggers AS guard JOIN sys.trigger_events AS event ON event.object_id = guard.object_id
        WHERE guard.parent_id = OBJECT_ID(N{Quote(guard.Table)}) AND guard.name = '{SqlName.Parse(guard.Table).Trigger("guard")}'
            AND guard.is_disabled = 0 AND event.type_desc = '{change}'
        """;

    private static string CreateTrigger(TableGuard guard, SqlServerFenceTable fences)
    {
        string mark = $"CONCAT({fences.PrefixOf("CAST(scope AS nvarchar(max))")}, CONVERT(char(16), CAST(number AS binary(8)), 2))";
        string isWriter = string.Join(" OR ", guard.Writers.Select(writer =>
            $"{(writer.IsGroup ? $"LEFT(scope, {writer.Key.Length})" : "scope")} = '{writer.Key}'"));
        foreach (string prefix in guard.MembershipPrefixes)
        {
            string key = SqlServerFenceTable.Key($"'{prefix}' + scope");
            isWriter += $" OR {key} IN (SELECT id FROM {fences.Name} WITH (NOLOCK))";
        }

        string refusal = guard.Refusal.Replace("%", "%%", StringComparison.Ordinal);
        return $"""
            CREATE OR ALTER TRIGGER {Trigger(guard.Table)} ON {guard.Table} AFTER {string.Join(", ", guard.Events)} AS BEGIN
            SET NOCOUNT ON;
            IF NOT EXISTS (SELECT 1 FROM inserted) AND NOT EXISTS (SELECT 1 FROM deleted) RETURN;
            IF CAST(SESSION_CONTEXT(N'tenure.bypass') AS int) = 1 RETURN;
            DECLARE @id binary(32), @shown varchar(max);
            SELECT @id = id, @shown = token FROM {fences.Name} WITH (NOLOCK)
            WHERE ({isWriter}) AND APPLOCK_MODE('public', {mark}, 'Session') <> 'NoLock';
            IF @id IS NULL BEGIN TRY
            SELECT @id = id, @shown = token FROM {fences.Name} WITH (NOLOCK), sys.dm_exec_input_buffer(@@SPID, CURRENT_REQUEST_ID())
            WHERE ({isWriter}) AND CHARINDEX(CONVERT(varchar(3999), CAST(token AS varbinary(max)), 1) + ')', event_info) > 0;
            END TRY BEGIN CATCH
            IF ERROR_NUMBER() NOT IN ({SqlServerFenceTable.NoRightToView}) THROW;
            THROW 50000, N{Quote($"{refusal} A Condition needs VIEW SERVER STATE, or db_owner on Azure SQL.")}, 1;
            END CATCH;
            IF @id IS NOT NULL IF EXISTS (
                SELECT 1 FROM {fences.Name} WITH (HOLDLOCK, ROWLOCK) WHERE id = @id AND token = @shown AND format = {FenceRow.CurrentFormat}) RETURN;
            THROW 50000, N{Quote(refusal)}, 1;
            END
            """;
    }

    private static string Trigger(string table)
    {
        SqlName name = SqlName.Parse(table);
        return name.Schema + name.Trigger("guard");
    }
}
