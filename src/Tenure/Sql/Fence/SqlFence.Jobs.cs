using System.Data.Common;

namespace Tenure;

// The fences of the jobs that are registered under this fence's name: those of an application, and its seeds.
public sealed partial class SqlFence
{
    /// <summary>Whether a host has registered this object for such jobs, so that its own log stays empty.</summary>
    internal bool ServesJobs { get; init; }

    /// <summary>Whether the token is a job's that needs nothing but its own row, in a database that may raise many together.</summary>
    internal bool CanRaiseTogether(FencingToken token) =>
        token is { Origin: not null, OtherKindBelow: 0 } && !IsGroup && TargetOf(token).Kind == FenceRowKind.Job
        && FenceRow.MembershipKeyOf(Scope, token.Scope).Length <= FenceTable.MaxScopeLength
        && _sharedTable is not { Partitions.RaiseJobs: null };

    /// <summary>Returns the jobs whose raises are complete: see <see cref="JobRaiser"/>.</summary>
    internal async Task<HashSet<string>> RaiseTogetherAsync(
        DbConnection connection, IReadOnlyCollection<FencingToken> tokens, CancellationToken cancellationToken)
    {
        FenceRow set = new(Scope, Table(connection, sharesSessions: true), connection);
        await set.Table.Storage.RunIfDueAsync(set, tokens.First(), cancellationToken);
        HashSet<string> raised = await set.RaiseJobsAsync(tokens, cancellationToken);
        foreach (FencingToken token in tokens.Where(token => raised.Contains(token.Scope)))
        {
            // If this token was raised before, a restore may have taken it out of the row since.
            Raiser(token).Forget(set.Place, token);
            Raiser(token).OnRaised(set.Place, token);
            FailedWrites.OnAccepted(token);
        }

        return raised;
    }

    /// <inheritdoc cref="IMultiElectionFence.ListTokensAsync"/>
    internal async Task<List<FencingToken>> ListTokensAsync(
        DbConnection connection, CancellationToken cancellationToken)
    {
        FenceRow own = Row(connection, Scope);
        await using DbCommand command = own.Command(own.Table.ListTokens);
        List<string> texts = await command.ReadRowsAsync(row => row.GetString(0), cancellationToken);
        return [.. texts.Select(text => FencingToken.TryParse(text, out FencingToken? token) ? token : null).OfType<FencingToken>()];
    }
}
