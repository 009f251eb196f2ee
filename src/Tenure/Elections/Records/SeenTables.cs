using System.Collections.Concurrent;

namespace Tenure;

/// <summary>
/// The tables that a candidate or a fence has used. If one of them vanishes, a dump is probably being loaded. A table that was created
/// meanwhile would make the dump's own fail, and lose its rows: which ticks and seeds have run.
/// </summary>
/// <param name="waits">False for a developer, who drops a database to get an empty one.</param>
internal sealed class SeenTables(bool waits) : ConcurrentDictionary<string, string?>
{
    private const long Away = -1, Never = 0;

    private static readonly TimeSpan FillTime = TimeSpan.FromSeconds(2);

    private long _returnedAt = Never;

    public static SeenTables Of(ElectionContext context) => context.Options.Seen ?? context.Family.Share(() => new SeenTables(waits: true));

    public static string Advice(string table) =>
        $"the table {table} has vanished or is incomplete, so this process waits for its restore: if none is under way, restart it";

    public bool WaitsFor(string table) => waits && ContainsKey(table);

    public void OnVanished() => Volatile.Write(ref _returnedAt, Away);

    /// <summary>
    /// Whether a missing row may yet come. A dump of MySQL locks a table only just after its creation, and a row that was inserted in
    /// between would end the load with a duplicate key.
    /// </summary>
    public bool MayBeFilling(TimeProvider time)
    {
        Interlocked.CompareExchange(ref _returnedAt, time.GetTimestamp(), Away);
        long returned = Volatile.Read(ref _returnedAt);
        return returned == Away || (returned != Never && time.GetElapsedTime(returned) < FillTime);
    }
}
