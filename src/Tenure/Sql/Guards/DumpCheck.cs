using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// Finds the guards of earlier versions that make a dump of a fence's database unusable, and logs each finding once. It reads
/// the catalog, so it needs no declaration of the guards.
/// </summary>
internal sealed class DumpCheck(string election)
{
    private readonly ConcurrentDictionary<(string Server, string Database), Finding> _findings = new(concurrencyLevel: 1, capacity: 1);
    private readonly TaskCompletionSource _needed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile SqlProvider? _provider;

    public string Election => election;

    /// <summary>Completes when the fence first uses a kind of database that can have such guards.</summary>
    public Task Needed => _needed.Task;

    public IEnumerable<string> Messages => _findings.Select(entry => entry.Value.Message);

    /// <summary>Notes the fence's kind of database. Returns null if there is nothing to check in that.</summary>
    public DumpCheck? For(SqlProvider provider)
    {
        if (provider.Guards.ListSpoiled is null) return null;
        _provider = provider;
        _needed.TrySetResult();
        return this;
    }

    /// <summary>Checks the database of an open connection without a transaction. Returns false if it has no such guard.</summary>
    public async Task<bool> RunAsync(DbConnection connection, ILogger logger, CancellationToken cancellationToken)
    {
        if (_provider is not { } provider) return false;
        (string Server, string Database) place = (provider.ServerOf(connection), connection.Database);
        if (await connection.ReadValueAsync(provider.Guards.ListSpoiled!, transaction: null, cancellationToken) is not string tables)
        {
            _findings.TryRemove(place, out _);
            return false;
        }

        string message = $"a dump of the database '{OneLine.Of(place.Database)}' cannot be restored, because an earlier version of "
            + $"Tenure has created the guards of these tables: {OneLine.Of(tables)}. They still protect. Replace them with "
            + "Database.CreateGuardsAsync(), or apply GuardScript or 'tenure fence sql' again, and take a new backup";
        Finding finding = new(message, _findings.GetValueOrDefault(place)?.Template ?? provider.Copy(connection));
        if (_findings.TryAdd(place, finding)) logger.GuardSpoilsDumps(election, message);
        else _findings[place] = finding;
        return true;
    }

    /// <summary>
    /// Checks the databases with a finding again, because the work may not return to a tenant's. It stops at the first that still
    /// has one, since the warning stays then.
    /// </summary>
    public async Task RecheckAsync(ILogger logger, CancellationToken cancellationToken)
    {
        foreach (((string Server, string Database) place, Finding finding) in _findings)
        {
            await using DbConnection? connection = finding.Template is null ? null : _provider!.Copy(finding.Template);
            if (connection is null) continue;
            try
            {
                using OpenCancellation opening = new(cancellationToken);
                await connection.OpenAsync(opening.Token);
                if (connection.Database != place.Database) await connection.ChangeDatabaseAsync(place.Database, cancellationToken);
                if (await RunAsync(connection, logger, cancellationToken)) return;
            }
            catch (DbException exception) when (_provider!.IsPermanent(exception))
            {
                // The database has probably left with its tenant.
                _findings.TryRemove(place, out _);
            }
        }
    }

    /// <param name="Message">Names the tables and the repair.</param>
    /// <param name="Template">It is never opened. An open connection's string lacks the password.</param>
    private sealed record Finding(string Message, DbConnection? Template);
}
