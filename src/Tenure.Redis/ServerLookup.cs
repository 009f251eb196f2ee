using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>Finds the server that the application has registered, for options that do not name one themselves.</summary>
internal static class ServerLookup
{
    public static void Complete(IServiceProvider services, string election, RedisElectionOptions redis)
    {
        bool hasServer = redis.Connection is not null || redis.ConnectionString is not null;
        if (hasServer && redis.ConnectionName is not null)
            throw BrokenOptionsException.Of(election, redis, ["set only one of ConnectionName, ConnectionString and Connection."]);
        if (!hasServer) redis.Connection = ApplicationClients.Find(services, election, clients => Find(clients, redis));
        if (hasServer && redis.ConnectionString is { } text && IsAmbiguous(services.GetRequiredService<ApplicationClients>(), text))
        {
            throw BrokenOptionsException.Of(election, redis, [
                $"'{text}' names both a host and a connection string, so call UseRedis(redis => redis.ConnectionName = \"{text}\") "
                + $"for the connection, or write \"{text}:6379\" for the host."]);
        }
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
    /// Whether a word is also the name of a connection to another server. Taking that connection instead could move a running election.
    /// </summary>
    private static bool IsAmbiguous(ApplicationClients clients, string text) => ApplicationClients.IsName(text)
        && clients.ConnectionString(text)?.Split(',')[0] is { } server && server != text && server != $"{text}:6379";
}
