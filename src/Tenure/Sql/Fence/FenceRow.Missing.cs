using System.Data.Common;

namespace Tenure;

// What a fence that needs no provisioning does about a missing table or row: see docs/dev/design/fences.md.
internal sealed partial class FenceRow
{
    private string Database => Provider.DatabaseName(connection);

    private string WaysToCreate => ScriptAdvice.WaysForFence(table, ProvisionedName, Kind == FenceRowKind.Group);

    private string MayNotInsert => $"This database user cannot add the fence of {Subject}: grant it INSERT on {table.Name}.";

    /// <summary>Returns null for a missing table, on a database where a failed read would abort the caller's transaction.</summary>
    public async Task<bool?> CannotRaiseAsync(CancellationToken cancellationToken)
    {
        if (table.CannotRaise is not { } query) return Provider.IsReadOnly(connection);
        await using DbCommand command = Command(query);
        return await command.ExecuteScalarAsync(cancellationToken) is { } value and not DBNull ? Convert.ToBoolean(value, null) : null;
    }

    /// <summary>Returns false for a replica, and if the table is missing or hidden from this user. It creates nothing.</summary>
    public async Task<bool> HasWritableTableAsync(CancellationToken cancellationToken)
    {
        if (await CannotRaiseAsync(cancellationToken) != false) return false;
        try
        {
            await ReadAsync(cancellationToken);
            return true;
        }
        catch (FenceException exception)
        {
            return exception.InnerException is null;
        }
    }

    /// <summary>Returns false if the options forbid it.</summary>
    /// <exception cref="FenceException">The database is a replica, is being restored, or this user may not create tables.</exception>
    public async Task<bool> TryCreateTablesAsync(CancellationToken cancellationToken)
    {
        if (!table.CreatesTables) return false;

        // The driver objects to this if the application has a transaction, which MySQL would commit at the first table.
        await Rollback.OrCloseAsync(await connection.BeginTransactionAsync(cancellationToken), connection);
        if (await CannotRaiseAsync(cancellationToken) == true)
            throw new FenceException(FenceProblem.Denied, $"The database '{Database}' is read-only: connect to its primary.");
        await ThrowIfVanishedAsync(table.Name, cancellationToken);
        try
        {
            // MySQL commits each table, so the one whose absence is noticed comes last.
            await CreateAsync($"{table.Positions.Create};\n{table.Create}", cancellationToken);
            return true;
        }
        catch (DbException exception) when (Classify(exception) == SqlErrorKind.Denied)
        {
            throw MayNotCreate();
        }
    }

    /// <summary>Remembers that this database has a table. It sends a query only the first time.</summary>
    public async Task RememberAsync(string name, DbTransaction? transaction, CancellationToken cancellationToken)
    {
        if (table.Seen is not { } seen || seen.ContainsKey(SeenKey(name)) || Provider.IsTemporary(connection)) return;
        seen[SeenKey(name)] = await ReadSessionAsync(transaction, cancellationToken);
    }

    /// <summary>A session that has chosen another schema may be a new tenant's.</summary>
    public async Task ThrowIfVanishedAsync(string name, CancellationToken cancellationToken)
    {
        if (table.Seen is null || !table.Seen.TryGetValue(SeenKey(name), out string? session)) return;
        if (session != await ReadSessionAsync(transaction: null, cancellationToken)) return;
        try
        {
            // Another run may have created the table, and seen it first, since the caller has missed it.
            await connection.ReadValueAsync($"SELECT 1 FROM {name} WHERE 1 = 0", transaction: null, cancellationToken);
        }
        catch (DbException exception) when (Classify(exception) == SqlErrorKind.NoTable)
        {
            throw new FenceException(FenceProblem.Busy, $"In the database '{Database}', {SeenTables.Advice(name)}.");
        }
    }

    /// <summary>Reads the row. If the fence adds its rows, a missing one is returned as empty, and missing tables are created.</summary>
    public async Task<FenceStatus> PrepareAndReadAsync(CancellationToken cancellationToken) =>
        table.AddsRows ? (await FindAsync(cancellationToken)).Status ?? new(scope, Highest: null) : await ReadAsync(cancellationToken);

    /// <summary>Reads a group's own row before a raise.</summary>
    public async Task<FenceStatus> ReadGroupAsync(CancellationToken cancellationToken)
    {
        if (!table.AddsRows) return await ReadAsync(cancellationToken);
        if ((await FindAsync(cancellationToken)).Status is { } own) return own;
        await AddMarkersAsync(KeyOf(scope, isGroup: true), KeyOf(scope, isGroup: true), cancellationToken);
        return await ReadAsync(cancellationToken);
    }

    /// <summary>
    /// Inserts the missing rows with these tokens, and commits only if the backend then still names their leaders. From the
    /// insertion on, nobody else can insert the same key, so no successor can have written before a row that is committed.
    /// </summary>
    /// <returns>The refusals of former leaders. If there is one, no row was added.</returns>
    public async Task<List<FenceRefusedException>> TryAddAsync(List<FencingToken> tokens, CancellationToken cancellationToken)
    {
        if (tokens is []) return [];
        DbTransaction transaction = await connection.BeginTransactionAsync(cancellationToken);
        try
        {
            // Nobody could find the session of a leader that is paused here, because its row is not visible yet.
            await ExecuteAsync(table.LimitIdleTime(Math.Clamp((long)table.Options!.LockTimeout.TotalSeconds, 1, 60)), transaction);
            await using DbCommand insert = BatchCommand(table.Partitions.Add!, tokens);
            insert.Transaction = transaction;
            await insert.ExecuteNonQueryAsync(cancellationToken);
            List<FencingToken> former = await FindFormerAsync(tokens, cancellationToken);
            if (former is []) await transaction.CommitAsync(cancellationToken);
            return former.ConvertAll(token => FenceRefusedException.By("sql", FenceProblem.LeaseEnded, token, new(token.Scope, null)));
        }
        catch (DbException exception) when (Classify(exception) == SqlErrorKind.Denied)
        {
            throw new FenceException(FenceProblem.Denied, MayNotInsert, exception);
        }
        finally
        {
            await Rollback.OrCloseAsync(transaction, connection);
            await ExecuteAsync(table.RestoreIdleTime, transaction: null).SuppressThrowing();
        }
    }

    /// <summary>Reads all leases at once. A token that this process has not won counts as a former leader's.</summary>
    private async Task<List<FencingToken>> FindFormerAsync(List<FencingToken> tokens, CancellationToken cancellationToken)
    {
        IEnumerable<Leadership> leases = tokens.Select(token => LiveLeadershipOf(token)?.Root).OfType<Leadership>().Distinct();
        HashSet<Leadership?> confirmed = [.. await Task.WhenAll(leases.Select(ConfirmAsync))];

        // A member that keeps its seat may have given a partition away, which has ended that leadership first.
        return tokens.FindAll(token => LiveLeadershipOf(token) is not { } leadership || !confirmed.Contains(leadership.Root));

        async Task<Leadership?> ConfirmAsync(Leadership lease)
        {
            try
            {
                LeaderInfo own = new(lease.Token.Holder, lease.Token.Number);
                // Only the leadership of a WorkTester has no backend.
                return lease.ReadLeader is null || await lease.ReadLeader(cancellationToken) == own ? lease : null;
            }
            catch (LeaderElectionException exception)
            {
                string message = $"The fence of {Subject} is new, and the backend has not confirmed its leader: {exception.Message}";
                throw new FenceException(FenceProblem.Busy, message, exception);
            }
        }

        static Leadership? LiveLeadershipOf(FencingToken token) =>
            token.WonFor?.TryGetTarget(out Leadership? leadership) == true && leadership.Left > TimeSpan.Zero ? leadership : null;
    }

    /// <summary>Returns what the row had before. An empty one may have replaced a lost one, so it is confirmed too.</summary>
    private async Task<FenceStatus> ReadAndAddAsync(FencingToken token, CancellationToken cancellationToken)
    {
        (FenceStatus? status, bool isMember) = await FindAsync(cancellationToken);
        if (status?.Highest is null && await TryAddAsync([token], cancellationToken) is [var refusal]) throw refusal;
        if (JobSet is not null && !isMember)
        {
            // The owner of a step may be an election, whose row must not be created empty.
            bool isStep = scope.StartsWith(FenceCatalog.StepPrefix(JobSet), StringComparison.Ordinal);
            await AddMarkersAsync(isStep ? MembershipKey : KeyOf(JobSet, isGroup: false), MembershipKey, cancellationToken);
        }

        return status ?? new(scope, Highest: null);
    }

    /// <summary>Adds rows that check no token: a membership for the guards, and a set's or group's own for other registrations.</summary>
    private async Task AddMarkersAsync(string owner, string membership, CancellationToken cancellationToken)
    {
        await using DbCommand command = Command(table.AddJob);
        command.Parameters[0].Value = owner;
        command.AddParameter("@membership", membership);
        await CommitAsync(command, MayNotInsert, cancellationToken);
    }

    /// <summary>Creates the tables if they are missing. The status is null, or has no token, if the row is missing.</summary>
    private async Task<(FenceStatus? Status, bool IsMember)> FindAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using DbCommand read = JobSet is null ? Command(table.Read) : JobCommand(table.ReadJob);
            (FenceStatus status, bool isMember, _) = await ReadAsync(read, cancellationToken);
            await RememberAsync(table.Name, open, cancellationToken);
            return (status, isMember);
        }
        catch (FenceException missing) when (missing.Problem == FenceProblem.NotProvisioned)
        {
            if (missing.InnerException is not null && !await TryCreateTablesAsync(cancellationToken)) throw;
            await RememberAsync(table.Name, open, cancellationToken);
            return (null, false);
        }
        catch (FenceException denied) when (denied.Problem == FenceProblem.Denied && table.CreatesTables)
        {
            throw MayNotCreate();
        }
    }

    private string SeenKey(string name) => $"{name} {connection.Database} {connection.ConnectionString}";

    private async Task<string?> ReadSessionAsync(DbTransaction? transaction, CancellationToken cancellationToken) =>
        Provider.SessionIdentity is { } query ? await connection.ReadValueAsync(query, transaction, cancellationToken) as string : null;

    private string DescribeMissing(bool isTable) => isTable && !table.CreatesTables
        ? $"The database '{Database}' has no table {table.Name}, and TenureOptions.CreateTables is false: {WaysToCreate}."
        : $"The fence of {Subject} cannot be added to {table.Name} inside a transaction: let the fence begin the first one.";

    private UnfitFenceException MayNotCreate() => new(
        FenceProblem.Denied,
        $"This user may not create or read the table {table.Name} in the database '{Database}': grant it that right, "
        + $"or set TenureOptions.CreateTables = false and {WaysToCreate}.");
}
