using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log events of the ZooKeeper backend. Their ids, names and fields never change.</summary>
internal static partial class ZooKeeperLogMessages
{
    [LoggerMessage(40, LogLevel.Debug, "{Trouble}; trying the next server")]
    public static partial void ZooKeeperConnectionFailed(this ILogger logger, string trouble);

    [LoggerMessage(41, LogLevel.Warning,
        "Election '{Election}': ZooKeeper grants a session timeout of {Granted}, but the lease asks for {Asked}. "
        + "Change minSessionTimeout and maxSessionTimeout on the server, which are 2 and 20 ticks by default")]
    public static partial void ZooKeeperTimeoutDiffers(this ILogger logger, string election, TimeSpan granted, TimeSpan asked);

    [LoggerMessage(42, LogLevel.Warning,
        "Election '{Election}': ignoring {Path}, which is not a candidate: "
        + "candidates are ephemeral nodes with a name from the election recipe")]
    public static partial void ZooKeeperStranger(this ILogger logger, string election, string path);

    [LoggerMessage(43, LogLevel.Warning,
        "Election '{Election}': anyone can write below {Path} and remove the leader, because the node was created "
        + "without this candidate's Access. "
        + "Set its ACL with setAcl")]
    public static partial void ZooKeeperElectionOpen(this ILogger logger, string election, string path);
}
