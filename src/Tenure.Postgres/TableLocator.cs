using Microsoft.Extensions.Logging;
using Npgsql;
using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>
/// Finds the table of one election. That needs the server only if the connection string has a <c>Search Path</c> and
/// <see cref="PostgresOptions.Schema"/> is not set. Earlier versions ignored the search path and used <c>public</c>, and
/// two tables would mean two leaders. So the table that has the election's row wins, then an existing table in
/// <c>public</c>, and only then the search path.
/// </summary>
internal sealed class TableLocator(string election, ElectionClient client, ILogger logger)
{
    /// <summary>Returns the schema that the search path selects, and whether <c>public</c> has the table.</summary>
    private static readonly Statement FindSchemas = new(
        """
        WITH existing AS (
            SELECT nspname::text AS name FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace WHERE relname::text = $1
        )
        SELECT coalesce(
                (SELECT name FROM unnest(current_schemas(false)::text[]) WITH ORDINALITY AS path (name, position) JOIN existing USING (name)
                    WHERE name <> 'public' ORDER BY position LIMIT 1),
                current_schema()::text, 'public'),
            EXISTS (SELECT FROM existing WHERE name = 'public')
        """,
        StatementKind.Single)
    {
        SharesResult = true,
        AwaitsBurst = false,
    };

    private readonly Lock _gate = new();
    private readonly ElectionTable _default = client.Settings.Table;
    private ElectionTable? _found;

    /// <summary>The choice is final when the election has a row.</summary>
    private volatile bool _isFinal = !client.Settings.FollowsSearchPath;

    /// <summary>The table that was found last.</summary>
    public ElectionTable Table => Volatile.Read(ref _found) ?? _default;

    /// <exception cref="LeaderElectionException">The election has a row in both tables, or a request failed.</exception>
    public async ValueTask<ElectionTable> LocateAsync(CancellationToken cancellationToken)
    {
        if (_isFinal) return Table;
        Request find = client.NewRequest(FindSchemas, [_default.Name], row => (row.GetString(0), row.GetBoolean(1)), cancellationToken);
        (string schema, bool isInPublic) = ((string, bool))(await client.ExecuteAsync(_default, find))!;
        ElectionTable onPath = _default.In(schema);
        bool isElsewhere = onPath.QuotedName != _default.QuotedName;
        bool hasRowOnPath = isElsewhere && await HasRowAsync(onPath, cancellationToken);
        bool hasRowInPublic = isInPublic && await HasRowAsync(_default, cancellationToken);
        if (hasRowOnPath && hasRowInPublic) throw client.Errors(_default).InTwoTables(election, onPath);

        lock (_gate)
        {
            if (_isFinal) return Table;
            _found = hasRowOnPath || !isInPublic ? onPath : _default;
            _isFinal = hasRowOnPath || hasRowInPublic;
        }

        if (hasRowInPublic && isElsewhere) logger.SearchPathNotFollowed(election, _default.QuotedName, schema);
        return Table;
    }

    /// <summary>Returns the election's row in this table, or null.</summary>
    public async Task<ElectionRow?> ReadRowAsync(ElectionTable table, CancellationToken cancellationToken) =>
        (ElectionRow?)await client.ExecuteAsync(table, client.NewRequest(table.Select, [election], ElectionRow.Read, cancellationToken));

    private async Task<bool> HasRowAsync(ElectionTable table, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadRowAsync(table, cancellationToken) is not null;
        }
        catch (LeaderElectionException exception) when (
            PostgresErrors.HasState(exception, PostgresErrorCodes.UndefinedTable, PostgresErrorCodes.InsufficientPrivilege))
        {
            return false;
        }
    }
}
