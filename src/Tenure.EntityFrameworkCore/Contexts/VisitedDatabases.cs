using System.Collections.Concurrent;
using System.Data.Common;

namespace Tenure.EntityFrameworkCore;

/// <summary>The databases in which the work of one leadership has raised a context's fence, or has found none.</summary>
internal sealed class VisitedDatabases
{
    /// <summary>A database without a fence may get one, and a replica may be promoted.</summary>
    private const long RecheckMilliseconds = 30_000;

    private readonly ConcurrentDictionary<(string Server, string Database), (long ValidUntil, bool WasOnlyRead)> _visits =
        new(concurrencyLevel: 1, capacity: 1);

    /// <param name="connection">It leads to the database.</param>
    /// <param name="onlyReads">If not, a visit that has created no missing table does not count.</param>
    public bool Contains(DbConnection connection, bool onlyReads) =>
        _visits.GetValueOrDefault(PlaceOf(connection)) is var visit && visit.ValidUntil > Environment.TickCount64
        && (onlyReads || !visit.WasOnlyRead);

    public bool HasFence(DbConnection connection) => _visits.GetValueOrDefault(PlaceOf(connection)).ValidUntil == long.MaxValue;

    public void Add(DbConnection connection, bool hasFence, bool onlyReads) =>
        _visits[PlaceOf(connection)] = hasFence ? (long.MaxValue, false) : (Environment.TickCount64 + RecheckMilliseconds, onlyReads);

    /// <summary>Call this when the work may have created a fence.</summary>
    public void Clear() => _visits.Clear();

    private static (string, string) PlaceOf(DbConnection connection) => (connection.ConnectionString, connection.Database);
}
