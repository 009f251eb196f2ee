using System.Runtime.CompilerServices;
using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>
/// Reads INFO where scripts may not call it, as on Redis Enterprise and Redis Cloud. The client sends that command only
/// with <c>allowAdmin</c>, so it takes a second multiplexer.
/// </summary>
internal static class DirectInfo
{
    /// <summary>The elections and fences of a multiplexer share one read, because a group has a fence for each partition.</summary>
    private static readonly ConditionalWeakTable<IConnectionMultiplexer, Task<string>> Reads = [];

    private static readonly Lock Gate = new();

    /// <summary>Returns an empty text if the server refuses, or takes no second connection.</summary>
    public static Task<string> ReadAsync(IConnectionMultiplexer redis)
    {
        // The client blocks its caller while it queries Sentinel.
        lock (Gate) return Reads.GetValue(redis, _ => Task.Run(() => RequestAsync(redis)));
    }

    private static async Task<string> RequestAsync(IConnectionMultiplexer redis)
    {
        string info = "";
        try
        {
            ConfigurationOptions options = MultiplexerOptions.ForSecond(redis);
            options.AllowAdmin = true;
            using ConnectionMultiplexer second = await ConnectionMultiplexer.ConnectAsync(options).ConfigureAwait(false);
            // A server may refuse a section that it does not know, so the one that only Active-Active has comes last.
            foreach (string section in (string[])["memory", "persistence", "replication", "crdt"])
                info += $"{await second.GetDatabase().ExecuteAsync("INFO", [section], CommandFlags.DemandMaster).ConfigureAwait(false)}\n";
        }
        catch (Exception exception) when (exception is RedisServerException or RedisCommandException)
        {
            // A user may lack the permission, and the election then warns that the settings are unknown.
        }
        catch (Exception exception) when (exception is RedisException or TimeoutException)
        {
            // This must not stop the caller: the options of a wrapped multiplexer may lack what it takes to connect.
            lock (Gate) Reads.Remove(redis);
        }

        return info;
    }
}
