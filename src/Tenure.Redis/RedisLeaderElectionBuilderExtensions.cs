using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using StackExchange.Redis;
using Tenure;
using Tenure.Redis;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts elections on Redis or Valkey.</summary>
public static class RedisLeaderElectionBuilderExtensions
{
    /// <summary>
    /// Uses the <see cref="IConnectionMultiplexer"/> in the container, or else its only keyed one. The host does not start if it
    /// has none, or several to choose from. <see cref="RedisElectionOptions.ConnectionName"/> chooses one.
    /// </summary>
    public static LeaderElectionBuilder UseRedis(this LeaderElectionBuilder builder) =>
        builder.Register(connection: null, configure: null);

    /// <summary>Uses the server in a connection string of StackExchange.Redis, or in a <c>redis://</c> URL.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="connectionString">The elections of a host share one multiplexer for each connection string. One word is
    /// the name of a host; for the name of a connection, set <see cref="RedisElectionOptions.ConnectionName"/>.</param>
    /// <param name="configure">Sets further options.</param>
    public static LeaderElectionBuilder UseRedis(
        this LeaderElectionBuilder builder, string connectionString, Action<RedisElectionOptions>? configure = null) =>
        builder.Register(connection: null, (redis => redis.ConnectionString = connectionString) + configure);

    /// <summary>
    /// Uses the server and the keys that the options describe. If they name no server, the
    /// <see cref="IConnectionMultiplexer"/> in the container is used.
    /// </summary>
    public static LeaderElectionBuilder UseRedis(
        this LeaderElectionBuilder builder, Action<RedisElectionOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return builder.Register(connection: null, configure);
    }

    /// <summary>
    /// Reads the properties of <see cref="RedisElectionOptions"/> from a section of a configuration. Without a
    /// <c>ConnectionString</c>, the <see cref="IConnectionMultiplexer"/> in the container is used. The host does not
    /// start if the section does not exist, a key is unknown or a value cannot be read.
    /// </summary>
    public static LeaderElectionBuilder UseRedis(this LeaderElectionBuilder builder, IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        return builder.Register(connection: null, redis => redis.Read(builder.Name, configuration));
    }

    /// <summary>Uses this multiplexer.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="connection">The application's multiplexer. The election never disposes of it.</param>
    /// <param name="configure">Sets further options.</param>
    public static LeaderElectionBuilder UseRedis(
        this LeaderElectionBuilder builder,
        IConnectionMultiplexer connection,
        Action<RedisElectionOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(connection);
        return builder.Register(_ => connection, configure);
    }

    /// <summary>Uses the multiplexer that a function returns, for example a keyed service.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="connectionFactory">Gets the host's services. The election never disposes of the result.</param>
    /// <param name="configure">Sets further options.</param>
    public static LeaderElectionBuilder UseRedis(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, IConnectionMultiplexer> connectionFactory,
        Action<RedisElectionOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(connectionFactory);
        return builder.Register(connectionFactory, configure);
    }

    private static LeaderElectionBuilder Register(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, IConnectionMultiplexer>? connection,
        Action<RedisElectionOptions>? configure)
    {
        string name = builder.Name;
        builder.Services.TryAddSingleton<HostConnections>();
        builder.Services.AddIndexedOptions<RedisElectionOptions>(name)
            .Configure<IServiceProvider>((redis, services) =>
            {
                if (connection is not null)
                {
                    redis.Connection = connection(services)
                        ?? throw BrokenOptionsException.Of(name, redis, ["the function given to UseRedis returned null."]);
                }

                configure?.Invoke(redis);
            })
            .PostConfigure<IServiceProvider>((redis, services) =>
            {
                ServerLookup.Complete(services, name, redis);
                redis.Validate(name);
            });
        // The host evaluates these options at its start, and with them the ones above.
        builder.Services.AddOptions<RecordElectionOptions>(name).Configure<IServiceProvider>((records, services) =>
        {
            RedisElectionOptions redis = services.OptionsOf<RedisElectionOptions>(name);
            records.PollInterval = redis.PollInterval;
            records.GivenAttemptTimeout = redis.GivenAttemptTimeout;
            records.WaitIfMissing = redis.WaitIfMissing;
        });
        return builder.UseRecords((services, record) =>
        {
            RedisElectionOptions redis = services.OptionsOf<RedisElectionOptions>(name);
            return redis.Open(services.GetRequiredService<HostConnections>().For(redis), record);
        });
    }

    /// <summary>The host's connections: one for each connection string, and for each multiplexer of the application.</summary>
    private sealed class HostConnections : IDisposable
    {
        private readonly ConcurrentDictionary<object, RedisConnection> _connections = [];

        public RedisConnection For(RedisElectionOptions redis) => redis.Connection is { } given
            ? _connections.GetOrAdd(given, _ => new RedisConnection(given))
            : _connections.GetOrAdd(redis.ConnectionString!, _ => new RedisConnection(redis.ConnectionString!));

        public void Dispose()
        {
            foreach (RedisConnection connection in _connections.Values) connection.Dispose();
        }
    }
}
