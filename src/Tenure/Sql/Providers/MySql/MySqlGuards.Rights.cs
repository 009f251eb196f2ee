using System.Data;
using System.Data.Common;

namespace Tenure;

// The rights of the user who creates a guard, and as whom its triggers then run.
internal sealed partial class MySqlGuards
{
    private const string Probe = "tenure_guard_check";
    private const int NotTrustedWithBinaryLog = 1419;

    /// <remarks>
    /// Roles, patterns and hosting services all change who may do what, so the server is asked. It checks the rights of a statement
    /// first, and only then finds that the table or the column is missing. So none of these statements changes a table.
    /// </remarks>
    public override async Task RequireRightsAsync(
        DbConnection connection, DbTransaction? transaction, GuardPlan plan, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        foreach ((string statement, string right) in Probes(plan).Distinct())
        {
            try
            {
                await connection.ReadValueAsync(statement, transaction, cancellationToken);
            }
            catch (DbException exception) when (connection.State == ConnectionState.Open)
            {
                if (FindRemedy(exception, right) is not { } remedy) continue;
                throw new FenceException(
                    FenceProblem.Denied,
                    $"The migration was not started, because this database user may not change its guards. {remedy}, and run it again.",
                    exception);
            }
        }
    }

    /// <remarks>A script cannot catch an error on MySQL, so its trigger must succeed, and needs a table.</remarks>
    public override string RequireRightsInScript(bool createsGuards, bool isIdempotent)
    {
        string drop = $"DROP TRIGGER IF EXISTS {Probe};";
        if (!createsGuards) return drop;
        string create = $"CREATE TRIGGER {Probe} BEFORE DELETE ON {Probe} FOR EACH ROW DO 0";
        return Lines([
            drop,
            $"CREATE TABLE IF NOT EXISTS {Probe} (id int PRIMARY KEY);",
            isIdempotent ? $"EXECUTE IMMEDIATE {Quote(create)};" : $"{create};",
            $"DROP TABLE {Probe};"]);
    }

    /// <remarks>
    /// A user who may not list the accounts sees only its own. A write would tell everybody, but it would lock one of the
    /// application's rows, which a relay might then skip. A definer without a host is one of MariaDB's roles.
    /// </remarks>
    public override string FindLostCreator(TableGuard guard) => $"""
        SELECT 1 FROM information_schema.triggers
        WHERE event_object_schema = {MySqlCatalog.SchemaOf(guard.Table)} AND event_object_table = {MySqlCatalog.NameOf(guard.Table)}
            AND LEFT(trigger_name, 7) = 'tenure_' AND definer LIKE '%@_%'
            AND (SELECT COUNT(DISTINCT grantee) FROM information_schema.user_privileges) > 1
            AND NOT EXISTS (SELECT 1 FROM information_schema.user_privileges
                WHERE CAST(LOWER(REPLACE(grantee, '''', '')) AS binary) = CAST(LOWER(REPLACE(definer, '''', '')) AS binary))
        """;

    private static IEnumerable<(string Statement, string Right)> Probes(GuardPlan plan)
    {
        foreach (string fences in plan.NewFences)
            yield return ($"CREATE TABLE IF NOT EXISTS {fences} ({Probe} int, {Probe} int)", $"CREATE on {fences}");
        foreach (TableGuard guard in plan.Created)
        {
            (string table, string fences) = (guard.Table, guard.Fences);
            yield return ($"INSERT INTO {fences} (scope) SELECT scope FROM {fences} WHERE FALSE", $"SELECT and INSERT on {fences}");
            if (guard.Columns.Any()) yield return ($"SELECT 1 FROM {table} WHERE FALSE", $"SELECT on {table}");
            yield return (
                $"CREATE TRIGGER {Trigger(table, "check")} BEFORE DELETE ON {table} FOR EACH ROW DO OLD.{Probe}", $"TRIGGER on {table}");
        }

        foreach (string table in plan.Dropped)
        {
            // MariaDB asks for SUPER even to drop a trigger that does not exist.
            yield return (DropTrigger(table, "check"), $"TRIGGER on {table}");
            yield return ($"SHOW CREATE TRIGGER {Trigger(table, "DELETE")}", $"TRIGGER on {table}");
        }
    }

    private static string? FindRemedy(DbException exception, string right) => MySqlProvider.ErrorNumber(exception) switch
    {
        NotTrustedWithBinaryLog =>
            "It needs TRIGGER. The server has a binary log, so also set log_bin_trust_function_creators = ON or grant it SUPER",
        NoRightToTriggers => $"Grant it {right}",
        _ => MySqlProvider.Instance.Classify(exception) == SqlErrorKind.Denied ? $"Grant it {right}" : null,
    };
}
