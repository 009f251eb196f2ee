using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>
/// Tests whether a server with several threads runs two scripts on one key at once. One connection holds a key in a long
/// script, and another sends a script for the same key. Both only read the server's clock, so nothing is written.
/// </summary>
internal static class AtomicityProbe
{
    /// <summary>Runs for the given number of microseconds, and returns when it began and ended.</summary>
    private const string Hold = """
        local function now() local time = redis.call('TIME') return time[1] * 1000000 + time[2] end
        local began = now()
        local ended = began
        while ended >= began and ended - began < tonumber(ARGV[1]) do ended = now() end
        return {string.format('%.0f', began), string.format('%.0f', ended)}
        """;

    /// <summary>A thread that the server's kernel has paused looks like one that waits for the key, so once is not enough.</summary>
    private const int RequiredWaits = 3;

    private const int MaxRounds = 12;

    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FirstHold = TimeSpan.FromMilliseconds(100), MaxHold = TimeSpan.FromSeconds(1.6);

    /// <param name="redis">Has the settings for the probe's own connections.</param>
    /// <param name="near">A key on the node to test.</param>
    /// <exception cref="TimeoutException">The scripts did not meet, so nothing is proven.</exception>
    public static async Task<bool> PassesAsync(IConnectionMultiplexer redis, RedisKey near)
    {
        using ConnectionMultiplexer holder = await ConnectAsync(redis).ConfigureAwait(false);
        using ConnectionMultiplexer rival = await ConnectAsync(redis).ConfigureAwait(false);
        RedisKey key = NewKey(holder, near);
        TimeSpan hold = FirstHold;
        for (int round = 0, waits = 0; round < MaxRounds; round++)
        {
            Task<Run> holding = RunAsync(holder.GetDatabase(), key, hold);
            await Task.Delay(hold / 5).ConfigureAwait(false);
            // The script on another key shows when the second one reached the server.
            IBatch batch = rival.GetDatabase().CreateBatch();
            Task<Run[]> all = Task.WhenAll(
                holding, RunAsync(batch, NewKey(holder, near), TimeSpan.Zero), RunAsync(batch, key, TimeSpan.Zero));
            batch.Execute();
            Run[] runs = await all.ConfigureAwait(false);

            (Run held, TimeSpan arrived, TimeSpan entered) = (runs[0], runs[1].Began, runs[2].Began);
            if (held.Contains(entered)) return false;
            bool hasWaited = held.Contains(arrived) && held.Contains(arrived + MinWait);
            if (hasWaited && ++waits == RequiredWaits) return true;
            if (hasWaited) continue;
            if (hold < MaxHold) hold *= 2;
            // The probes of replicas that start together can occupy all threads of the server, so that no second script arrives.
            await Task.Delay(hold * 3 * Random.Shared.NextDouble()).ConfigureAwait(false);
        }

        throw new TimeoutException("The server was too busy to show whether its scripts are atomic.");
    }

    private static Task<ConnectionMultiplexer> ConnectAsync(IConnectionMultiplexer redis) =>
        ConnectionMultiplexer.ConnectAsync(MultiplexerOptions.ForSecond(redis));

    /// <summary>Returns a key that nobody else waits for. In a cluster, it has the slot of the given one.</summary>
    private static RedisKey NewKey(ConnectionMultiplexer redis, RedisKey near)
    {
        (int slot, Guid unique) = (redis.GetHashSlot(near), Guid.NewGuid());
        return Enumerable.Range(0, int.MaxValue).Select(number => $"tenure:probe:{unique:N}:{number}")
            .First(key => redis.GetHashSlot(key) == slot);
    }

    private static async Task<Run> RunAsync(IDatabaseAsync database, RedisKey key, TimeSpan duration)
    {
        RedisResult times = await database
            .ScriptEvaluateAsync(Hold, [key], [(long)duration.TotalMicroseconds], CommandFlags.DemandMaster | CommandFlags.NoScriptCache)
            .ConfigureAwait(false);
        return new Run(TimeSpan.FromMicroseconds((long)times[0]), TimeSpan.FromMicroseconds((long)times[1]));
    }

    private sealed record Run(TimeSpan Began, TimeSpan Ended)
    {
        public bool Contains(TimeSpan time) => Began < time && time < Ended;
    }
}
