using Npgsql;

namespace Tenure.Postgres;

/// <summary>
/// Finds out whether a connection keeps the same session on the server. Behind a pooler in transaction or statement
/// mode, each statement may use another session. A LISTEN would then remain active in sessions that others use.
/// </summary>
internal static class OwnSession
{
    private const int Rounds = 5;

    /// <summary>
    /// Compares process numbers of sessions. A server sends the number of the session's process when a connection
    /// opens. A pooler cannot do so, because it has not chosen a session yet. In that case we compare two connections.
    /// A pooler in session mode uses a separate process for each, and any other pooler lets them share one or
    /// alternate. We query each connection twice, because a pooler chooses either the session that was used last or the
    /// one that was idle for longest.
    /// </summary>
    /// <param name="connection">An open connection.</param>
    /// <param name="open">Opens another connection in the same way.</param>
    /// <param name="cancellationToken">Stops the questions.</param>
    public static async Task<bool> IsKeptAsync(
        NpgsqlConnection connection, Func<CancellationToken, ValueTask<NpgsqlConnection>> open, CancellationToken cancellationToken)
    {
        int own = await ProcessAsync(connection, cancellationToken);
        if (own == connection.ProcessID) return true;

        await using NpgsqlConnection other = await open(cancellationToken);
        int others = await ProcessAsync(other, cancellationToken);
        for (int question = 0; question < 4 * Rounds; question++)
        {
            bool isOwn = question % 4 < 2;
            if (own == others || await ProcessAsync(isOwn ? connection : other, cancellationToken) != (isOwn ? own : others)) return false;
        }

        return true;
    }

    private static async Task<int> ProcessAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using NpgsqlCommand question = new("SELECT pg_backend_pid()", connection);
        return (int)(await question.ExecuteScalarAsync(cancellationToken))!;
    }
}
