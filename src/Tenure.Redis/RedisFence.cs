using System.Globalization;
using StackExchange.Redis;
using Tenure.Redis;

namespace Tenure;

/// <summary>
/// A fence for keys in Redis or Valkey. Each call is one Lua script, which checks the token, stores it and writes. The
/// election may be held by any backend.
/// </summary>
/// <remarks>
/// <para>
/// A call that throws <see cref="FenceException"/> has changed nothing. After any other exception, or a cancellation,
/// the write may or may not have been made.
/// </para>
/// <para>
/// All writers must use the fence, because Redis accepts every plain write. In Redis Cluster, the fence's key and the
/// keys that it guards need the same hash tag, as in <c>{report}:fence</c> and <c>{report}:total</c>.
/// </para>
/// </remarks>
public sealed class RedisFence : IFence
{
    private readonly IDatabaseAsync _database;
    private readonly RedisKey _key;

    /// <summary>Opens a fence. Nothing is sent before the first call.</summary>
    /// <param name="database">The database with the fence and the keys that it guards.</param>
    /// <param name="key">The key of the fence itself.</param>
    public RedisFence(IDatabaseAsync database, RedisKey key)
    {
        ArgumentNullException.ThrowIfNull(database);
        ArgumentException.ThrowIfNullOrEmpty(key, nameof(key));
        (_database, _key) = (database, key);
    }

    /// <summary>Returns the fence of a group of partitions. Each partition has a key, which its first raise creates.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="database">The database with the fences and the keys that they guard.</param>
    /// <param name="key">The key of the group's own fence.</param>
    /// <param name="partitionKey">
    /// Returns the key of a partition's fence; by default the group's key, a slash and the partition. In Redis Cluster, give
    /// it the hash tag of the partition's data.
    /// </param>
    public static GroupFence<RedisFence> ForGroup(
        string group, IDatabaseAsync database, RedisKey key, Func<string, RedisKey>? partitionKey = null) => new(
        group,
        own: new RedisFence(database, key),
        partition => new RedisFence(database, partitionKey?.Invoke(partition) ?? key.Append($"/{partition}")),
        (fence, scope, cancellationToken) => fence.ProvisionAsync(scope, cancellationToken));

    /// <summary>
    /// Creates the fence for an election. An existing fence stays unchanged. Call it once, during installation: a
    /// program that calls it at each start would replace a lost fence with one that accepts any token.
    /// </summary>
    /// <param name="scope">The name of the election.</param>
    /// <param name="cancellationToken">Ends the wait for the response.</param>
    /// <exception cref="FenceException">The key has another value, or is the fence of another election.</exception>
    /// <exception cref="NotSupportedException">The server's scripts are not atomic, or it is one of several primaries.</exception>
    public async Task ProvisionAsync(string scope, CancellationToken cancellationToken = default)
    {
        _ = FencingToken.Create(scope, 1, "any"); // Checks the name.
        FenceStatus status = await InspectAsync(FenceScripts.Provision, [scope], cancellationToken).ConfigureAwait(false);
        if (status.Scope == scope) return;
        throw new FenceException(
            FenceProblem.WrongScope, $"The Redis key '{_key}' is the fence of '{status.Scope}', not of '{scope}'.");
    }

    /// <inheritdoc/>
    public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
        InspectAsync(FenceScripts.Status, [], cancellationToken);

    /// <inheritdoc/>
    public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) =>
        ScriptEvaluateAsync("return", [], [], token, cancellationToken);

    /// <summary>Sets a key to a value without an expiry, if the fence accepts the token.</summary>
    /// <inheritdoc cref="RaiseAsync" path="/exception"/>
    public Task StringSetAsync(
        RedisKey key, RedisValue value, FencingToken token, CancellationToken cancellationToken = default) =>
        ScriptEvaluateAsync("redis.call('SET', KEYS[1], ARGV[1])", [key], [value], token, cancellationToken);

    /// <summary>Deletes a key if the fence accepts the token. Returns whether the key existed.</summary>
    /// <inheritdoc cref="RaiseAsync" path="/exception"/>
    public async Task<bool> KeyDeleteAsync(
        RedisKey key, FencingToken token, CancellationToken cancellationToken = default) =>
        (bool)await ScriptEvaluateAsync("return redis.call('DEL', KEYS[1])", [key], [], token, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Runs a Lua script if the fence accepts the token, and returns the script's result.</summary>
    /// <remarks>If the script fails, Redis keeps its earlier writes, and the fence keeps the token.</remarks>
    /// <param name="script">The text of the script, without a <c>#!lua</c> line.</param>
    /// <param name="keys">The script's <c>KEYS</c>.</param>
    /// <param name="values">The script's <c>ARGV</c>.</param>
    /// <param name="token">The leader's token.</param>
    /// <param name="cancellationToken">Ends the wait for the response.</param>
    /// <inheritdoc cref="RaiseAsync" path="/exception"/>
    public async Task<RedisResult> ScriptEvaluateAsync(
        string script,
        RedisKey[]? keys,
        RedisValue[]? values,
        FencingToken token,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(script);
        ArgumentNullException.ThrowIfNull(token);
        if (script.StartsWith("#!", StringComparison.Ordinal))
            throw new ArgumentException("A fenced script must not begin with '#!'.", nameof(script));
        if (keys?.Contains(_key) == true)
            throw new ArgumentException($"'{_key}' is the key of the fence itself.", nameof(keys));

        RedisValue[] arguments = [token.Scope, token.Number, token.Holder, .. values ?? []];
        RedisResult response = await RunAsync(FenceScripts.Fenced(script), keys ?? [], arguments, cancellationToken)
            .ConfigureAwait(false);
        if ((string?)response[0] == "accepted")
        {
            FailedWrites.OnAccepted(token);
            return response[1];
        }

        try
        {
            StatusOf(response).ThrowIfRefused(token);
            // Only a name that is not valid UTF-16 can differ in Redis and be equal here.
            throw Damaged();
        }
        catch (FenceException exception)
        {
            FailedWrites.Report(token, exception);
            throw;
        }
    }

    /// <summary>
    /// Sends the whole script, because a restart or a failover empties the server's script cache. A database of <c>WithRetry</c> must
    /// not repeat it: the fence could refuse the second attempt after the first has written.
    /// </summary>
    private Task<RedisResult> RunAsync(string script, RedisKey[] keys, RedisValue[] values, CancellationToken cancellationToken)
    {
        RedisKey[] all = [_key, .. keys];
        const CommandFlags Flags = CommandFlags.DemandMaster | CommandFlags.NoScriptCache | CommandFlags.CommandRetryNever;
        return ScriptGate.RunAsync(_database, script, text => _database.ScriptEvaluateAsync(text, all, values, Flags), cancellationToken);
    }

    private async Task<FenceStatus> InspectAsync(string script, RedisValue[] values, CancellationToken cancellationToken)
    {
        RedisResult response = await RunAsync(script, [], values, cancellationToken).ConfigureAwait(false);
        FenceStatus status = StatusOf(response);
        (await ServerSettings.ReadAsync(_database.Multiplexer, (string)response[4]!, cancellationToken).ConfigureAwait(false))
            .ThrowIfSeveralPrimaries();
        return status;
    }

    private FenceStatus StatusOf(RedisResult response)
    {
        if ((string?)response[0] == "missing")
        {
            throw new FenceException(
                FenceProblem.NotProvisioned,
                $"The Redis key '{_key}' has no fence: it was never created, or Redis has lost it. "
                + $"Stop all former leaders, and call {nameof(RedisFence)}.{nameof(ProvisionAsync)} once.");
        }

        if ((string?)response[0] != "status") throw Damaged();
        string scope = (string)response[1]!;
        if (response[2].IsNull) return new FenceStatus(scope, null);
        try
        {
            long number = long.Parse((string)response[2]!, CultureInfo.InvariantCulture);
            return new FenceStatus(scope, FencingToken.Create(scope, number, (string)response[3]!));
        }
        catch (Exception exception) when (exception is ArgumentException or OverflowException)
        {
            throw Damaged();
        }
    }

    private FenceException Damaged() => new(
        FenceProblem.Damaged,
        $"The Redis key '{_key}' is not a fence that this version can read, and is left unchanged.");
}
