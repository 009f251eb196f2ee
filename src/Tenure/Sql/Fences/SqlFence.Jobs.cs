using System.Data.Common;

namespace Tenure;

// The fences of the jobs that are registered under this fence's name: those of a job set, or one that was renamed.
public sealed partial class SqlFence
{
    /// <summary>Whether a host has registered this object for such jobs, so that its own log stays empty.</summary>
    internal bool ServesJobs { get; init; }

    /// <inheritdoc cref="IMultiElectionFence.ListTokensAsync"/>
    internal async Task<List<FencingToken>> ListTokensAsync(
        DbConnection connection, CancellationToken cancellationToken)
    {
        FenceRow own = Row(connection, Scope);
        await using DbCommand command = own.Command(own.Table.ListTokens);
        await using DbDataReader rows = await command.ExecuteReaderAsync(cancellationToken);
        List<FencingToken> tokens = [];
        while (await rows.ReadAsync(cancellationToken))
        {
            if (FencingToken.TryParse(rows.GetString(0), out FencingToken? token)) tokens.Add(token);
        }

        return tokens;
    }
}
