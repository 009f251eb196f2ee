using System.Runtime.CompilerServices;
using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>
/// Gets the options of a multiplexer, to connect as it does. The client publishes them only as a text, which lacks the TLS
/// callbacks, the tunnel and the providers of credentials.
/// </summary>
internal static class MultiplexerOptions
{
    /// <summary>Returns a copy. That of a wrapper comes from its text, as it would if a later client stored them elsewhere.</summary>
    public static ConfigurationOptions Of(IConnectionMultiplexer redis)
    {
        try
        {
            return redis is ConnectionMultiplexer client ? RawConfig(client).Clone() : ConfigurationOptions.Parse(redis.Configuration);
        }
        catch (MissingMethodException)
        {
            return ConfigurationOptions.Parse(redis.Configuration);
        }
    }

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
