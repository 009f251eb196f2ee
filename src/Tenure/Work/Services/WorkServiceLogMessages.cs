using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>The log messages about what a host cannot fence.</summary>
internal static partial class WorkServiceLogMessages
{
    /// <summary>A category of its own, so that an application that has read these warnings can filter them.</summary>
    public const string Category = "Tenure.Dependencies";

    [LoggerMessage(288, LogLevel.Warning,
        "Election '{Election}': '{Work}' reads with an instance of {Context} outside its transaction, and so misses what it has written "
        + "there. Let that context join with SetDbConnection and UseTransaction, or use AddTenure's AddAtomicJob or SeedAtStartup, where "
        + "all scopes join. If the query needs none of these writes, run it in ExecuteUnfencedAsync")]
    public static partial void ReadMissesWrites(this ILogger logger, string election, string work, string context);

    [LoggerMessage(289, LogLevel.Warning,
        "Election '{Election}': the work uses the host's {Client}, whose commands are not fenced. A former leader's writes can land, and "
        + "its locks can block the next leader. With AddTenure, inject DbDataSource or DbConnection without a key, which are fenced. "
        + "With AddLeaderElection, use the context's connection inside ExecuteFencedAsync, or add WithSqlFence")]
    public static partial void DataSourceNotFenced(this ILogger logger, string election, string client);

    [LoggerMessage(290, LogLevel.Warning, "Election '{Election}': {Problem}")]
    public static partial void TableNotGuarded(this ILogger logger, string election, string problem);

    [LoggerMessage(291, LogLevel.Warning, "Election '{Election}': {Problem}")]
    public static partial void WriteNotProtected(this ILogger logger, string election, string problem);

    [LoggerMessage(292, LogLevel.Warning,
        "Election '{Election}': {Method} has not retried its delegate, because {Reason}. A job repeats the tick in a "
        + "new scope if it has Attempts left. To retry at once, create all entities and further contexts inside the delegate")]
    public static partial void DelegateNotRetried(this ILogger logger, string election, string method, string reason);

    [LoggerMessage(293, LogLevel.Warning,
        "Election '{Election}': a pool or a factory gives {Context} a {Service} that belongs to no leadership. If that "
        + "creates a context in a callback, its writes are not fenced: call leadership.Enter() there")]
    public static partial void DependencyNotFenced(this ILogger logger, string election, string context, string service);

    [LoggerMessage(294, LogLevel.Warning,
        "Election '{Election}': a cache reuses the work's options for {Context}. Requests may share it, so its "
        + "contexts are not fenced in callbacks. Register an IDbContextFactory, or call leadership.Enter() there")]
    public static partial void OptionsReused(this ILogger logger, string election, string context);

    [LoggerMessage(295, LogLevel.Warning,
        "Election '{Election}': the work {Service} is a singleton that requests may use too, so its writes with {Context} are not fenced "
        + "in callbacks, nor on threads that its constructor starts. Remove its AddSingleton, or call leadership.Enter() there")]
    public static partial void SingletonWork(this ILogger logger, string election, string service, string context);

    [LoggerMessage(296, LogLevel.Warning,
        "Election '{Election}': the work uses the singleton {Service}, which can write with {Context}. Its own loops, calls from "
        + "callbacks, and the DbConnections that it resolves are not fenced. If they write for the leader, register it with AddScoped, "
        + "add CreatePerLeadership to the election (with AddTenure, in ConfigureElections), or call leadership.Enter() in the loop")]
    public static partial void SingletonNotFenced(this ILogger logger, string election, string service, string context);

    [LoggerMessage(297, LogLevel.Warning,
        "Election '{Election}': with the container {Container}, only the work's direct dependencies carry its leadership. If another "
        + "service creates a {Context} in a callback, that is not fenced: call leadership.Enter() there")]
    public static partial void ContainerNotFenced(this ILogger logger, string election, string container, string context);

    [LoggerMessage(298, LogLevel.Warning,
        "Election '{Election}': {Context} has no database outside the work, so its fence is checked and raised only where the work uses "
        + "it. If it needs a tenant, set SqlFenceOptions.PerTenant. The reason: {Reason}")]
    public static partial void FenceCheckDeferred(this ILogger logger, string election, string context, string reason);

    [LoggerMessage(299, LogLevel.Warning,
        "Election '{Election}': the work got a {Context} that was created without the options of AddDbContext, so its writes are not "
        + "fenced. Pass the container's DbContextOptions to the DbContextOptionsBuilder that builds its options")]
    public static partial void ContextNotFenced(this ILogger logger, string election, string context);
}
