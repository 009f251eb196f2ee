namespace Tenure;

/// <summary>A fence in a database that every leader raises before its work starts. So it shows whether a leader was replaced.</summary>
internal interface IMainFence
{
    /// <summary>Reads whether the fence has this token. It blocks for a limited time, because a driver's hook cannot await.</summary>
    /// <exception cref="System.Data.Common.DbException">The fence cannot be read. The error is always transient.</exception>
    bool StillHas(FencingToken token);

    /// <summary>Finds a session that has been idle in a transaction for this long. One that blocks others comes first.</summary>
    Task<IdleSession?> FindIdleSessionAsync(TimeSpan idleFor, CancellationToken cancellationToken);
}

/// <param name="Name">Identifies the session for an operator.</param>
/// <param name="Blocks">Whether another session waits for one of its locks.</param>
internal sealed record IdleSession(string Name, bool Blocks);
