using System.Runtime.CompilerServices;
using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>
/// Gets the options of a multiplexer, to connect as it does. The client publishes them only as a text, which lacks the TLS
/// callbacks, the tunnel and the providers of credentials.
/// </summary>
internal static class MultiplexerOptions
{
    /// <summary>Returns null for a wrapper, and for a later version of the client that stores them elsewhere.</summary>
    public static ConfigurationOptions? CopyOf(IConnectionMultiplexer redis)
    {
        try
        {
            return redis is ConnectionMultiplexer client ? RawConfig(client).Clone() : null;
        }
        catch (MissingMethodException)
        {
            return null;
        }
    }

    public static ConfigurationOptions Of(IConnectionMultiplexer redis) => CopyOf(redis) ?? ConfigurationOptions.Parse(redis.Configuration);

    /// <summary>The options of a second multiplexer for a short task, which fails if it cannot connect.</summary>
    public static ConfigurationOptions ForSecond(IConnectionMultiplexer redis)
    {
        ConfigurationOptions options = Of(redis);
        options.AbortOnConnectFail = true;
        options.AsyncTimeout = 30_000;
        return options;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_RawConfig")]
    private static extern ConfigurationOptions RawConfig(ConnectionMultiplexer redis);
}
