using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log events of hosted services that run on the leader. Their ids, names and fields never change.</summary>
internal static partial class HostedServiceLogMessages
{
    [LoggerMessage(550, LogLevel.Warning,
        "Election '{Election}': the singleton {Service} is started a second time, which a host never does. Its StartAsync must renew "
        + "what its StopAsync ends. Otherwise remove its AddSingleton, so that each leadership gets a new one")]
    public static partial void SingletonRestarted(this ILogger logger, string election, string service);

    [LoggerMessage(551, LogLevel.Warning, "Election '{Election}': {Problem}")]
    public static partial void ServiceDidNotRestart(this ILogger logger, string election, string problem);

    [LoggerMessage(552, LogLevel.Warning,
        "Election '{Election}': the hosted service {Holder} runs on every replica, and refers to {Service}. If it starts that "
        + "service, remove its registration, or give it to RunWhileLeader instead")]
    public static partial void ServiceMayBeWrapped(this ILogger logger, string election, string holder, string service);

    [LoggerMessage(553, LogLevel.Warning,
        "Election '{Election}' runs a further {Service}, because an earlier RunWhileLeader in '{Other}' has taken all registrations "
        + "of that class. Remove one of the calls, or put each registration directly before its RunWhileLeader")]
    public static partial void ServiceRunsTwice(this ILogger logger, string election, string service, string other);
}
