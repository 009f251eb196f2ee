using System.Collections.Concurrent;
using System.Data.Common;

namespace Tenure.EntityFrameworkCore;

/// <summary>The databases in which the work of one leadership has raised a context's fence, or has found none.</summary>
internal sealed class VisitedDatabases
{
    /// <summary>A database without a fence may get one, and a replica may be promoted.</summary>
    private const long RecheckMilliseconds = 30_000;

    private readonly ConcurrentDictionary<(string Server, string Database), long> _validUntil = new(concurrencyLevel: 1, capacity: 1);

    public bool Contains(DbConnection connection) => _validUntil.GetValueOrDefault(PlaceOf(connection)) > Environment.TickCount64;

    public bool HasFence(DbConnection connection) => _validUntil.GetValueOrDefault(PlaceOf(connection)) == long.MaxValue;

    public void Add(DbConnection connection, bool hasFence) =>
        _validUntil[PlaceOf(connection)] = hasFence ? long.MaxValue : Environment.TickCount64 + RecheckMilliseconds;

    /// <summary>Call this when the work may have created a fence.</summary>
    public void Clear() => _validUntil.Clear();

    private static (string, string) PlaceOf(DbConnection connection) => (connection.ConnectionString, connection.Database);
}
