using System.Data;
using System.Data.Common;

namespace Tenure;

// The row of a job in a set is that of an ordinary election, so the job can leave the set. A second row, without a
// token, records its membership for the guards of the set.
internal sealed partial class FenceRow
{
    /// <summary>For a job, the name under which its fence was provisioned.</summary>
    public string? JobSet { get; init; }

    private string MembershipKey => MembershipKeyOf(JobSet!, scope);

    public static string MembershipKeyOf(string set, string job) => MembershipPrefix(set) + Uri.EscapeDataString(job);

    /// <summary>Precedes the job's key in a membership's. No percent-encoded name contains the separator.</summary>
    public static string MembershipPrefix(string set) => $"{Uri.EscapeDataString(set)}#";

    /// <summary>Precedes a transaction that the caller commits, after which nobody calls <see cref="UnmarkAsync"/>.</summary>
    public void ThrowIfMarksWouldStay(FencingToken token)
    {
        if (token.Origin is null || Provider.FindPoolFix(connection) is not { } fix) return;
        string problem = $"The next tick of the job '{scope}' would terminate this connection, even while a request uses it. Write with "
            + $"an injected DbConnection or DbDataSource, or with {nameof(SqlFence.ExecuteAsync)}. To commit on this one, {fix}";
        FailedWrites.Report(token, problem);
        throw new NotSupportedException(problem);
    }

    /// <summary>On the row of a set, returns the jobs for which <see cref="PartitionStatements.RaiseJobs"/> has done all.</summary>
    public async Task<HashSet<string>> RaiseJobsAsync(IReadOnlyCollection<FencingToken> tokens, CancellationToken cancellationToken)
    {
        // Outside a transaction, a multiplexed command cannot be cancelled while it waits for a standby.
        if (table.Partitions.RaiseJobs is not { } statement || Provider.IsMultiplexed(connection)) return [];
        HashSet<string> raised = [];
        try
        {
            raised = await RaiseFreeAsync(tokens);
            if (!table.AddsRows || raised.Count == tokens.Count) return raised;

            // At their first tick, the jobs have no rows yet, and the backend has to confirm their leaders.
            List<FencingToken> missing = await FindMissingAsync([.. tokens.Where(job => !raised.Contains(job.Scope))], cancellationToken);
            if (missing is not [] && await TryAddJobsAsync(missing, cancellationToken)) raised.UnionWith(await RaiseFreeAsync(missing));
            return raised;
        }
        catch (DbException exception) when (exception.SqlState is not null || connection.State == ConnectionState.Open)
        {
            // The raise of each job finds out whether the server's error concerns it, and explains it.
            return raised;
        }

        async Task<HashSet<string>> RaiseFreeAsync(IReadOnlyCollection<FencingToken> jobs)
        {
            if (table.Partitions.FindJobs is { } find) return await FindAndRaiseJobsAsync(find, statement, jobs, cancellationToken);
            await using DbCommand command = JobsCommand(statement, jobs);
            return await WaitForStandbysAsync(command, limited => ReadScopesAsync(command, limited), cancellationToken);
        }
    }

    /// <summary>
    /// Reads the results whose last column is the scope. A commit may follow the rows, so they count only when the last result has ended
    /// without an error.
    /// </summary>
    private static async Task<HashSet<string>> ReadScopesAsync(DbCommand command, CancellationToken cancellationToken)
    {
        HashSet<string> scopes = [];
        await using DbDataReader rows = await command.ExecuteReaderAsync(cancellationToken);
        do
        {
            while (await rows.ReadAsync(cancellationToken) && rows.GetName(rows.FieldCount - 1) == "scope")
                scopes.Add(Uri.UnescapeDataString(rows.GetString(rows.FieldCount - 1)));
        }
        while (await rows.NextResultAsync(cancellationToken));
        return scopes;
    }

    private async Task<List<FencingToken>> FindMissingAsync(List<FencingToken> tokens, CancellationToken cancellationToken)
    {
        await using DbCommand read = BatchCommand(table.Partitions.Read, tokens);
        HashSet<string> present = await ReadScopesAsync(read, cancellationToken);
        return tokens.FindAll(token => !present.Contains(token.Scope));
    }

    /// <summary>A failure must not reach the jobs of the batch that have their rows.</summary>
    private async Task<bool> TryAddJobsAsync(List<FencingToken> missing, CancellationToken cancellationToken)
    {
        try
        {
            return await TryAddAsync(missing, cancellationToken) is [];
        }
        catch (FenceException)
        {
            return false;
        }
    }

    private async Task<HashSet<string>> FindAndRaiseJobsAsync(
        string find, string raise, IReadOnlyCollection<FencingToken> tokens, CancellationToken cancellationToken)
    {
        Dictionary<string, bool> lacksRows = [];
        await using (DbCommand read = JobsCommand(find, tokens))
        await using (DbDataReader rows = await read.ExecuteReaderAsync(cancellationToken))
        {
            while (await rows.ReadAsync(cancellationToken))
                lacksRows[Uri.UnescapeDataString(rows.GetString(0))] = Convert.ToBoolean(rows.GetValue(1), provider: null);
        }

        if (lacksRows.Count == 0) return [];
        try
        {
            if (lacksRows.ContainsValue(true))
            {
                IEnumerable<FencingToken> missing = tokens.Where(job => lacksRows.GetValueOrDefault(job.Scope));
                await using DbCommand add = JobsCommand(table.Partitions.AddJobs!, missing);
                await add.ExecuteNonQueryAsync(cancellationToken);
            }

            await using DbCommand command = JobsCommand(raise, tokens.Where(job => lacksRows.ContainsKey(job.Scope)));
            return await ReadScopesAsync(command, cancellationToken);
        }
        catch
        {
            // Without autocommit, the pooled session would keep its locks.
            await RefreshAsync(CancellationToken.None).SuppressThrowing();
            throw;
        }
    }

    private DbCommand JobsCommand(string text, IEnumerable<FencingToken> tokens)
    {
        DbCommand command = BatchCommand(text, tokens);
        command.AddParameter("@trusted", !table.AddsRows);
        return command;
    }

    private void ThrowIfNamesAreTooLong()
    {
        if (MembershipKey.Length > FenceTable.MaxScopeLength)
        {
            throw new FenceException(
                FenceProblem.WrongScope,
                $"The names of {Subject} and of '{JobSet}' are too long for a fence: percent-encoded, they may have "
                + $"{FenceTable.MaxScopeLength - 1} characters together.");
        }
    }

    /// <exception cref="FenceException">The job has no rows yet, and the set has no fence.</exception>
    private async Task<FenceStatus> ReadOrAddJobAsync(CancellationToken cancellationToken)
    {
        await using DbCommand read = JobCommand(table.ReadJob);
        (FenceStatus status, bool isMember, _) = await ReadAsync(read, cancellationToken);
        if (isMember) return status;

        // The set's row shows that this table was provisioned, so a job without a row has had no leader here.
        await new FenceRow(JobSet!, table, connection).ReadAsync(cancellationToken);
        await using DbCommand add = JobCommand(table.AddJob);
        await CommitAsync(
            add,
            $"This database user cannot add {Subject} to the fence of '{JobSet}'. Grant it INSERT on {table.Name}.",
            cancellationToken);
        return await ReadAsync(cancellationToken);
    }

    private DbCommand JobCommand(string text)
    {
        DbCommand command = Command(text);
        command.AddParameter("@membership", MembershipKey);
        return command;
    }
}
