using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// Finds tables that can neither roll back nor lock a row, such as MyISAM's. Tenure's own are refused at once, and others
/// when an atomic run is about to write them. Each of a database's <see cref="FenceTable.ListDelays"/> gets one warning.
/// </summary>
internal sealed class StorageCheck(FenceTable table)
{
    private const long RecheckMilliseconds = 60_000;

    private readonly ConcurrentDictionary<(string Server, string Database), long> _validUntil =
        new(concurrencyLevel: 1, capacity: 1);

    private readonly ConcurrentDictionary<(string Server, string Database), Dictionary<string, string>> _engines =
        new(concurrencyLevel: 1, capacity: 1);

    /// <summary>Returns a table that the statement changes, and that had no transactions at the last check.</summary>
    public (string Table, string Engine)? FindWithoutRollback(FenceRow row, string code)
    {
        if (_engines.GetValueOrDefault(row.Place) is not { Count: > 0 } engines) return null;
        HashSet<string> targets = new(StatementText.TargetsOf(code), StringComparer.OrdinalIgnoreCase);
        if (engines.Keys.FirstOrDefault(each => targets.Contains(StatementText.NameOf(each))) is not { } name) return null;
        // The next run must see that an operator has converted the table.
        _validUntil[row.Place] = 0;
        return (name, engines[name]);
    }

    /// <exception cref="FenceException">One of Tenure's own tables has no transactions.</exception>
    public async Task RunIfDueAsync(FenceRow row, FencingToken token, CancellationToken cancellationToken)
    {
        if (table.ListDelays is not null && _validUntil.TryAdd(row.Place, long.MaxValue))
            await WarnOfDelaysAsync(row, token, cancellationToken);
        if (table.OwnWithoutRollback is not { } query) return;
        if (_validUntil.GetValueOrDefault(row.Place) > Environment.TickCount64) return;
        if (await ListAsync(row, query, cancellationToken) is { Count: > 0 } own)
        {
            string names = string.Join(", ", own.Select(each => $"{each.Key} ({each.Value})"));
            throw new FenceException(
                FenceProblem.Damaged,
                $"The fence of {row.Subject} needs tables with transactions, but these have none: {names}. "
                + "Nothing was written. Convert each with ALTER TABLE name ENGINE = InnoDB.");
        }

        _engines[row.Place] = await ListAsync(row, table.AllWithoutRollback!, cancellationToken);
        long until = Environment.TickCount64 + RecheckMilliseconds;
        bool isFirst = _validUntil.TryAdd(row.Place, until);
        _validUntil[row.Place] = until;
        if (!isFirst || token.Writes?.Logger is not ILogger logger) return;
        try
        {
            if (table.Dumps is { } dumps) await dumps.RunAsync(row.Connection, logger, cancellationToken);
        }
        catch (DbException exception) when (row.Connection.State == ConnectionState.Open)
        {
            // A server or proxy that refuses this query must not keep the leader from writing.
            logger.GuardCheckFailed(exception, row.Scope);
        }
    }

    private async Task WarnOfDelaysAsync(FenceRow row, FencingToken token, CancellationToken cancellationToken)
    {
        if (token.Writes?.Logger is not ILogger logger) return;
        try
        {
            await using DbCommand command = row.Command(table.ListDelays!);
            List<object> delays = await command.ReadRowsAsync(found => found.GetValue(0), cancellationToken);
            foreach (string delay in delays.OfType<string>()) logger.DatabaseCausesWaits(row.Scope, row.Place.Database, delay);
        }
        catch (DbException) when (row.Connection.State == ConnectionState.Open)
        {
            // A server that refuses this query must not keep the leader from writing.
        }
    }

    private static async Task<Dictionary<string, string>> ListAsync(FenceRow row, string query, CancellationToken cancellationToken)
    {
        await using DbCommand command = row.Command(query);
        await using DbDataReader rows = await command.ExecuteReaderAsync(cancellationToken);
        Dictionary<string, string> engines = new(StringComparer.OrdinalIgnoreCase);
        while (await rows.ReadAsync(cancellationToken)) engines[rows.GetString(0)] = rows.GetString(1);
        return engines;
    }
}
