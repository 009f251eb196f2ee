using System.Data.Common;

namespace Tenure;

// What a comparison with the elections' store reads. None of it needs a token.
public sealed partial class SqlFence
{
    internal async Task<FenceCatalog> ReadCatalogAsync(DbConnection connection, CancellationToken cancellationToken)
    {
        FenceRow own = Row(connection, Scope);
        await using DbCommand command = own.Command(own.Table.ListKeys);
        await using DbDataReader reader = await own.QueryAsync(command, cancellationToken);
        List<(string, long)> rows = [];
        while (await reader.ReadAsync(cancellationToken)) rows.Add((reader.GetString(0), reader.GetInt64(1)));
        return FenceCatalog.Of(rows);
    }

    /// <summary>Returns the highest token of those elections that have a row, for at most <see cref="BatchRaise.MaxSize"/>.</summary>
    internal async Task<Dictionary<string, long>> ReadHighestAsync(
        DbConnection connection, IEnumerable<string> elections, CancellationToken cancellationToken)
    {
        // The statement takes tokens, but it compares only their scopes.
        IEnumerable<FencingToken> wanted = elections.Select(election => FencingToken.Create(election, number: 1, holder: "reader"));
        Dictionary<string, StoredFence> rows = await Row(connection, Scope).RowsOf(Scope).ReadAsync(wanted, cancellationToken);
        return rows.ToDictionary(row => row.Key, row => row.Value.Number);
    }

    /// <summary>
    /// Ends the transaction of earlier reads. Without autocommit, the reads have begun a transaction, which must not stay open in the
    /// pool.
    /// </summary>
    internal async Task EndReadsAsync(DbConnection connection, CancellationToken cancellationToken)
    {
        if (Table(connection).Refresh is { } statement) await connection.ReadValueAsync(statement, transaction: null, cancellationToken);
    }

    internal JobPosition PositionOf(DbConnection connection, string job) => new(Row(connection, job));

    internal SqlErrorKind Classify(DbConnection connection, DbException exception) => Table(connection).Provider.Classify(exception);
}
