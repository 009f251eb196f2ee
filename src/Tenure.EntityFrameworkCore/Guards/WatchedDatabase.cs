using System.Data.Common;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore;

/// <summary>What is known of one model's guards in one database or schema. It logs each change once.</summary>
/// <param name="guards">The model's guards.</param>
/// <param name="first">An open connection, which is not kept.</param>
/// <param name="schemaChoice">The result of <see cref="SqlGuards.ReadSchemaChoice"/>, if it was read.</param>
/// <param name="election">The election that fences the model's context.</param>
/// <param name="logger">The host's log.</param>
internal sealed class WatchedDatabase(
    DeclaredGuards guards, DbConnection first, string? schemaChoice, string election, ILogger logger)
{
    /// <summary>It is never opened. An open connection's string lacks the password.</summary>
    private readonly DbConnection? _template = guards.Provider.Copy(first);
    private readonly string _database = first.Database;
    private string? _problem;
    private bool _hasReportedHidden;

    public string? Problem => Volatile.Read(ref _problem);

    /// <summary>The monitor's round in which a check last succeeded; null before the first.</summary>
    public int? CheckedIn { get; private set; }

    /// <summary>The monitor's round in which a check last began.</summary>
    public int TriedIn { get; private set; }

    public async Task CheckAsync(
        DbConnection connection, DbTransaction? transaction, int round, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        TriedIn = round;
        // A table that is gone, as with a removed tenant, needs no guard.
        var (problem, hidden) =
            await guards.CompareAsync(connection, transaction, needsTables: false, cancellationToken);
        CheckedIn = round;
        string name = guards.Provider.DatabaseName(connection);
        if (hidden.Count > 0 && !Interlocked.Exchange(ref _hasReportedHidden, true))
            logger.GuardsNotVisible(election, string.Join(", ", hidden), name);
        if (problem is not null && schemaChoice is not null) problem += $" It was checked after {schemaChoice}.";
        if (Interlocked.Exchange(ref _problem, problem) == problem) return;
        if (problem is null) logger.GuardsRepaired(election, name, guards.Context);
        else logger.TableNotGuarded(election, problem);
    }

    /// <summary>Uses a connection of its own, because only the work can create a tenant's context.</summary>
    public async Task ReconnectAndCheckAsync(int round, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        TriedIn = round;
        await using DbConnection? connection = _template is null ? null : guards.Provider.Copy(_template);
        if (connection is null) return;
        using OpenCancellation opening = new(cancellationToken);
        await connection.OpenAsync(opening.Token);
        // The idle sessions of many tenants' pools would add up to the server's limit.
        guards.Provider.ExcludeFromPool(connection);
        if (connection.Database != _database) await connection.ChangeDatabaseAsync(_database, cancellationToken);
        await using DbTransaction? transaction =
            schemaChoice is null ? null : await connection.BeginTransactionAsync(cancellationToken);
        if (schemaChoice is not null) await connection.ReadValueAsync(schemaChoice, transaction, cancellationToken);
        await CheckAsync(connection, transaction, round, cancellationToken);
    }
}
