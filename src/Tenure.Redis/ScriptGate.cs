using StackExchange.Redis;
using StackExchange.Redis.Availability;

namespace Tenure.Redis;

/// <summary>
/// Runs a script only on a server whose scripts are atomic. On Garnet that depends on a flag that no command shows, so each
/// of its processes must pass the <see cref="AtomicityProbe"/> first. ADR 46 says why.
/// </summary>
internal static class ScriptGate
{
    public const string GroupProblem = "a connection group of ConnectGroupAsync lets each replica choose its own server, which allows "
        + "two leaders and stale writes. Give Tenure a multiplexer of ConnectAsync, for the same primary on all replicas.";

    private const string Unprobed = "unprobed";

    private const string RefuseOnReplica = "if not tostring(redis.pcall('INFO', 'replication')):find('role:master') then "
        + "return redis.error_reply('READONLY The server is a replica.') end ";

    private static readonly Lock Gate = new();

    /// <summary>The latest probe of each server process, by the start of its <c>run_id</c>.</summary>
    private static readonly Dictionary<string, Task<bool>> Probes = [];

    private static volatile string _passed = "";

    /// <summary>
    /// Redis and Valkey have Lua 5.1, so the check costs them no command. It is one line, to keep the line numbers in the
    /// errors of a user's script.
    /// </summary>
    private static string Check =>
        "if _VERSION ~= 'Lua 5.1' then local info = redis.pcall('INFO', 'server') "
        + $"if type(info) ~= 'string' then return {{'{Unprobed}', '', ''}} end "
        + "local id = info:find('garnet_version:') and (info:match('run_id:(%x+)') or '-'):sub(1, 12) "
        + $"if id and not ('{_passed}'):find(id, 1, true) then return {{'{Unprobed}', id, KEYS[1]}} end end ";

    /// <param name="database">The database on which the script runs.</param>
    /// <param name="script">A script with at least one key.</param>
    /// <param name="send">Sends a script's text with its arguments.</param>
    /// <param name="cancellationToken">Ends the wait. A probe continues, for the next call.</param>
    /// <exception cref="NotSupportedException">The server has no atomic scripts, or is one of a group. The script has not run.</exception>
    public static async Task<RedisResult> RunAsync(
        IDatabaseAsync database, string script, Func<string, Task<RedisResult>> send, CancellationToken cancellationToken)
    {
        // The database shows a group even if the application has wrapped its multiplexer.
        if (database.Multiplexer is IConnectionGroup) throw new NotSupportedException($"Redis: {GroupProblem}");
        try
        {
            while (true)
            {
                cancellationToken.ThrowIfCancellationRequested();
                string text = Check + PlaceCheck(database) + script;
                RedisResult result = await send(text).OrCancelAsync(cancellationToken).ConfigureAwait(false);
                if (result.Length != 3 || (string?)result[0] != Unprobed) return result;
                if (database is IBatch) throw new NotSupportedException("On Garnet, give the fence a database, not a batch.");
                if ((string?)result[1] is not { Length: > 0 } process)
                    throw new NotSupportedException("The server may be Garnet, whose scripts must be tested. Allow the user INFO.");

                Task<bool> isAtomic = ProbeAsync(database.Multiplexer, process, (RedisKey)result[2]);
                if (!await isAtomic.OrCancelAsync(cancellationToken).ConfigureAwait(false))
                    throw WrongFlags("ran two scripts on one key at once, which allows two leaders and stale writes");
            }
        }
        catch (RedisServerException exception) when (exception.Message.Contains("Lua scripting support disabled", StringComparison.Ordinal))
        {
            throw WrongFlags("has scripts disabled");
        }
    }

    /// <summary>
    /// The client ignores a failed SELECT, and runs the script in whatever database the connection has. And it sends a script to a
    /// replica if it knows no primary, even with <c>DemandMaster</c>. Only the server knows whether it has been promoted since.
    /// </summary>
    private static string PlaceCheck(IDatabaseAsync database) =>
        (database.Database > 0 ? $"if _VERSION == 'Lua 5.1' then redis.call('SELECT', {database.Database}) end " : "")
        + (Array.TrueForAll(database.Multiplexer.GetServers(), server => server.IsReplica) ? RefuseOnReplica : "");

    /// <summary>Only a success is kept, because a node of a cluster may keep its id when it restarts with other flags.</summary>
    private static Task<bool> ProbeAsync(IConnectionMultiplexer redis, string process, RedisKey key)
    {
        lock (Gate)
        {
            Task<bool>? last = Probes.GetValueOrDefault(process);
            return last is { IsCompleted: false } or { IsCompletedSuccessfully: true, Result: true }
                ? last
                : Probes[process] = Task.Run(StartAsync);
        }

        async Task<bool> StartAsync()
        {
            if (!await AtomicityProbe.PassesAsync(redis, key).ConfigureAwait(false)) return false;
            lock (Gate) _passed += $" {process}";
            return true;
        }
    }

    private static NotSupportedException WrongFlags(string fault) =>
        new($"Garnet {fault}. Start it with --lua --lua-transaction-mode.");
}
