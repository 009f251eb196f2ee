using System.Text;
using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>
/// A versioned record in one Redis hash, with the fields <c>version</c> and <c>content</c> and without an expiry. Each
/// write publishes its version on the channel that has the key's name.
/// </summary>
internal sealed class RedisRecord(RedisConnection connection, int database, string key, bool waitsIfMissing, bool ownsConnection)
    : IVersionedObject, IListableStore, IServerProbe, IDisposable
{
    private const string Load = """
        local stored = redis.pcall('HMGET', KEYS[1], 'version', 'content')
        if stored.err and not stored.err:find('WRONGTYPE') then return stored end
        if not (stored[1] and stored[2]) and redis.call('EXISTS', KEYS[1]) == 1 then return -1 end

        """;

    private const string Read = Load + "return stored";

    // A user who may not publish still writes, and the other candidates poll.
    private const string Write = Load + """
        if (stored[1] and '=' .. stored[1] or '') ~= ARGV[1] then return 0 end
        redis.call('HSET', KEYS[1], 'version', ARGV[2], 'content', ARGV[3])
        redis.pcall('PUBLISH', ARGV[4], ARGV[2])
        return 1
        """;

    // Users from earlier manuals may call INFO but not TIME. INFO has had the time since Redis 6.2.
    private const string ReadSeconds = """
        local info = redis.pcall('INFO', 'server')
        local microseconds = type(info) == 'string' and info:match('server_time_usec:(%d+)')
        if microseconds then return microseconds .. 'e-6' end
        local time = redis.pcall('TIME')
        return time[1] and string.format('%s.%06d', time[1], time[2])
        """;

    private readonly RedisSubscription _changes = new(connection, RedisChannel.Literal(key));
    private byte[]? _channel;

    public string Name => key;

    /// <summary>The part of the key before the record's name.</summary>
    public string Prefix { get; init; } = "";

    public async Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
    {
        Task? changed = _changes.Next;
        RedisResult stored = await RunAsync(Read, [], cancellationToken).ConfigureAwait(false);
        VersionedContent? record = stored[0].IsNull ? null : new((byte[])stored[1]!, (string)stored[0]!);
        _changes.Remember(record?.Version, changed);
        return record;
    }

    public async Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        // As a typed argument, the channel would get its prefix from the client, but would need the key's slot in a cluster.
        IConnectionMultiplexer redis = await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        _channel ??= [.. (byte[]?)MultiplexerOptions.Of(redis).ChannelPrefix ?? [], .. Encoding.UTF8.GetBytes(key)];
        // A counter would repeat its versions after the key was lost. The client may send the content after a
        // cancellation, so it gets a copy.
        string version = Guid.NewGuid().ToString("N");
        object[] values = [expected is null ? "" : $"={expected}", version, content.ToArray(), _channel];
        return (int)await RunAsync(Write, values, cancellationToken).ConfigureAwait(false) == 1 ? version : null;
    }

    public Task WaitForChangeAsync(string? version, CancellationToken cancellationToken) =>
        _changes.WaitAsync(version, ReadAsync, cancellationToken);

    public async Task<IReadOnlyList<string>> CheckStoreAsync(CancellationToken cancellationToken)
    {
        string info = (string)(await RunAsync(ServerSettings.Script, [], cancellationToken).ConfigureAwait(false))!;
        IConnectionMultiplexer redis = await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        return (await ServerSettings.ReadAsync(redis, info, cancellationToken).ConfigureAwait(false)).Check(waitsIfMissing);
    }

    public async Task<ServerStatus?> ReadServerAsync(CancellationToken cancellationToken)
    {
        RedisResult seconds = await RunAsync(ReadSeconds, [], cancellationToken).ConfigureAwait(false);
        return seconds.IsNull ? null : new ServerStatus(DateTimeOffset.UnixEpoch.AddSeconds((double)seconds));
    }

    /// <summary>Scans each primary, because a cluster spreads the keys over them.</summary>
    public async Task<IReadOnlyList<string?>> ListNamesAsync(string ending, CancellationToken cancellationToken)
    {
        IConnectionMultiplexer redis = await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        // The client adds its own prefix to the keys of a script, but not to a scan.
        string prefix = (string?)MultiplexerOptions.Of(redis).KeyPrefix + Prefix;
        string pattern = $"{Escape(prefix)}*{Escape(ending)}";
        List<string> names = [];
        foreach (IServer server in PrimariesOf(redis))
        {
            IAsyncEnumerable<RedisKey> keys = server.KeysAsync(database, pattern, pageSize: 1000);
            await foreach (RedisKey found in keys.WithCancellation(cancellationToken).ConfigureAwait(false))
            {
                // The client shows a key that is not UTF-8 in hexadecimal.
                if (found.ToString().StartsWith(prefix, StringComparison.Ordinal)) names.Add(found.ToString()[prefix.Length..]);
            }
        }

        return names;

        static string Escape(string text) => string.Concat(text.Select(c => @"\*?[".Contains(c) ? $@"\{c}" : $"{c}"));
    }

    public bool IsTransient(Exception exception) => !RedisErrors.IsPermanent(exception);

    public void Dispose()
    {
        if (ownsConnection) connection.Dispose();
    }

    /// <summary>A shard that is down must fail a listing. A former primary that is down must not.</summary>
    private static IServer[] PrimariesOf(IConnectionMultiplexer redis)
    {
        IServer[] primaries = Array.FindAll(
            redis.GetServers(), server => server is { IsConnected: true, IsReplica: false, ServerType: not ServerType.Sentinel });
        if (primaries is []) throw new IOException("no primary is connected");
        IEnumerable<ClusterNode> shards = primaries.SelectMany(server => server.ClusterConfiguration?.Nodes ?? [])
            .Where(node => node.Slots.Count > 0);
        HashSet<string> connected = [.. shards.Where(node => node.IsMyself).Select(node => node.NodeId)];
        return shards.FirstOrDefault(node => !connected.Contains(node.NodeId)) is { } missing
            ? throw new IOException($"the shard at {missing.EndPoint} is not connected")
            : primaries;
    }

    /// <summary>
    /// Sends the whole script each time, because a restart or a failover empties the server's script cache. The typed
    /// key lets the client find its slot.
    /// </summary>
    private async Task<RedisResult> RunAsync(string script, object[] values, CancellationToken cancellationToken)
    {
        IConnectionMultiplexer redis = await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        RedisResult result;
        try
        {
            IDatabase keys = redis.GetDatabase(database);
            result = await ScriptGate.RunAsync(
                keys,
                script,
                text => keys.ExecuteAsync("EVAL", [text, 1, (RedisKey)key, .. values], CommandFlags.DemandMaster),
                cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RedisException or RedisCommandException)
        {
            connection.LeaveReplicas(redis, exception);
            throw;
        }

        return result.Resp2Type == ResultType.Integer && (int)result < 0
            ? throw new InvalidDataException(
                "the Redis key has a value that Tenure did not write, and is left unchanged; "
                + "use another key prefix or election name")
            : result;
    }
}
