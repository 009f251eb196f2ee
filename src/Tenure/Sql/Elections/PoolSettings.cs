using System.Data.Common;
using System.Globalization;

namespace Tenure.Sql;

/// <summary>Reads the settings of the drivers' pools.</summary>
internal static class PoolSettings
{
    /// <summary>
    /// A pool checks a connection's age only when it gets the connection back, and may lend one that has already expired.
    /// So a connection is kept for only a part of the lifetime.
    /// </summary>
    private const int ReturnsPerLifetime = 10;

    /// <summary>How long elections may keep a connection out of the pool; null if the pool would not replace it.</summary>
    public static TimeSpan? ReplacementInterval(string connectionString)
    {
        DbConnectionStringBuilder settings = new() { ConnectionString = connectionString };
        return settings.Keys.Cast<string>().Min(key => IntervalFor(Normalize(key), Normalize($"{settings[key]}")));
    }

    /// <summary>Returns null if the pool has the driver's default size, which is 100 for all of them.</summary>
    public static int? MaxSize(string connectionString)
    {
        DbConnectionStringBuilder settings = new() { ConnectionString = connectionString };
        string? key = settings.Keys.Cast<string>().LastOrDefault(each => Normalize(each) is "MAXIMUMPOOLSIZE" or "MAXPOOLSIZE");
        return key is not null && int.TryParse($"{settings[key]}", CultureInfo.InvariantCulture, out int size) ? size : null;
    }

    private static TimeSpan? IntervalFor(string key, string value) => key switch
    {
        "CONNECTIONLIFETIME" or "LOADBALANCETIMEOUT" or "DNSCHECKINTERVAL"
            when uint.TryParse(value, CultureInfo.InvariantCulture, out uint seconds) && seconds > 0 =>
            TimeSpan.FromSeconds(Math.Clamp(seconds / ReturnsPerLifetime, 1, ConnectionReplacement.RecheckInterval.TotalSeconds)),
        "POOLING" when value is "FALSE" or "NO" => ConnectionReplacement.RecheckInterval,
        "SERVER" or "HOST" or "DATASOURCE" or "ADDRESS" or "ADDR" or "NETWORKADDRESS" when NamesSeveralHosts(value) =>
            ConnectionReplacement.RecheckInterval,
        _ => null,
    };

    /// <summary>For SqlClient, a port follows the comma.</summary>
    private static bool NamesSeveralHosts(string value) => value.Split(',') is [_, var second, ..] && !second.All(char.IsAsciiDigit);

    private static string Normalize(string text) => text.Replace(" ", "", StringComparison.Ordinal).ToUpperInvariant();
}
