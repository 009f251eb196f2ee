using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure.Redis;

namespace Tenure;

/// <summary>
/// Elections on Redis or Valkey, for programs without a service container. With a container, use
/// <c>AddLeaderElection(NAME).UseRedis(...)</c>.
/// </summary>
public static class RedisElection
{
    /// <summary>Creates a candidate. It sends nothing yet.</summary>
    /// <param name="name">The election's name.</param>
    /// <param name="redis">The server and the keys.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static LeaderElection Create(
        string name,
        RedisElectionOptions redis,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null)
    {
        ArgumentNullException.ThrowIfNull(redis);
        redis.Validate(name);
        RedisConnection connection = redis.Connection is { } given ? new(given) : new(redis.ConnectionString!);
        // The caller may change its options for another election, while this one still opens records.
        RedisElectionOptions keys = new() { KeyPrefix = redis.KeyPrefix, Database = redis.Database, WaitIfMissing = redis.WaitIfMissing };
        // A sibling may have the same name, so only the first record owns the connection.
        bool isOwned = false;
        return RecordElection.Create(
            name,
            record => keys.Open(connection, record, ownsConnection: !Interlocked.Exchange(ref isOwned, true)),
            redis,
            options,
            timeProvider,
            loggerFactory);
    }
}
