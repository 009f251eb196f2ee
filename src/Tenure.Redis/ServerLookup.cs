using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>Finds the server that the application has registered, for options that do not name one themselves.</summary>
internal static partial class ServerLookup
{
    public static void Complete(IServiceProvider services, string election, RedisElectionOptions redis)
    {
        bool hasServer = redis.Connection is not null || redis.ConnectionString is not null;
        if (hasServer && redis.ConnectionName is not null)
            throw BrokenOptionsException.Of(election, redis, ["set only one of ConnectionName, ConnectionString and Connection."]);
        if (!hasServer)
            redis.Connection = ApplicationClients.Find(services, election, clients => Find(clients, redis));
        else if (redis.ConnectionString is { } text && IsConnectionName(services.GetRequiredService<ApplicationClients>(), text))
            services.GetRequiredService<ILogger<LeaderElection>>().NameTakenAsHost(election, text);
    }

    private static IConnectionMultiplexer? Find(ApplicationClients clients, RedisElectionOptions redis)
    {
        if (redis.ConnectionName is not { } name)
            return clients.Only<IConnectionMultiplexer>(key => $"UseRedis(redis => redis.ConnectionName = \"{key}\")");
        if (clients.Keyed<IConnectionMultiplexer>(name) is { } keyed) return keyed;
        redis.ConnectionString = clients.ConnectionString(name)
            ?? throw clients.Missing<IConnectionMultiplexer>(name, orConnectionString: true);
        return null;
    }

    /// <summary>
    /// One word is a valid connection string. It stays a host name even if a connection has that name, because taking the
    /// connection instead could move a running election to another server.
    /// </summary>
    private static bool IsConnectionName(ApplicationClients clients, string text) =>
        ApplicationClients.IsName(text) && clients.ConnectionString(text) is { } configured && configured != text;

    [LoggerMessage(445, LogLevel.Warning,
        "Election '{Election}' connects to the Redis host '{Name}', and not to the connection string with that name. To use the "
        + "connection, call UseRedis(redis => redis.ConnectionName = ...); to keep the host, add its port")]
    private static partial void NameTakenAsHost(this ILogger logger, string election, string name);
}
