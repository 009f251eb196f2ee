using System.Data.Common;

namespace Tenure.Startup;

/// <summary>A step that is one fenced transaction, which also stores its version. The database alone says whether it is done.</summary>
internal sealed class DataStep(string owner, string name, string version, TimeSpan? waitTimeout)
    : StartupStep(owner, name, version ?? throw new ArgumentNullException(nameof(version)), waitTimeout)
{
    /// <summary>Returns the fence in the step's database; null if the owner has none, or if only a work knows its database.</summary>
    public required Func<HostedElection, IDatabaseFence?> FindFence { get; init; }

    /// <summary>Begins a fenced transaction, calls <see cref="StepTransaction.RunAsync"/> in it, and commits.</summary>
    public required Func<WorkScope, StepTransaction, CancellationToken, Task> RunAsync { get; init; }

    public override string? FindProblem(HostedElection hosted)
    {
        if (hosted.Registration.HasPartitions) return "a group's fence accepts only partitions. Add the step to an election or a job set.";
        return hosted.Registration.HasFence ? null : "ExecuteOnceAtStartup needs a fence. Add FenceDbContext or WithSqlFence.";
    }

    public override IDatabaseFence? FindDatabase(HostedElection hosted) => FindFence(hosted);

    public override async Task<StepState> ReadAsync(HostedElection hosted, LeaderElection candidate, CancellationToken cancellationToken)
    {
        try
        {
            return FindFence(hosted) is { } database ? await database.UseAsync(ReadRowsAsync, cancellationToken) : default;
        }
        catch (Exception exception) when (exception is DbException or FenceException)
        {
            // The transaction checks again, with the application's retries, and has the better message.
            return default;
        }

        async Task<StepState> ReadRowsAsync(SqlFence fence, DbConnection connection)
        {
            Dictionary<string, long> highest = await fence.ReadHighestAsync(connection, [Election], cancellationToken);
            bool isDone = await StepTransaction.IsDoneAsync(fence.Row(connection, Election), Version!, cancellationToken);
            await fence.EndReadsAsync(connection, cancellationToken);
            return new(isDone, highest.GetValueOrDefault(Election));
        }
    }

    public override async Task<WorkOutcome> ExecuteAsync(StepAttempt attempt)
    {
        // As for a job of a set, the owner's fence adds a row for this election, and its guards accept the token.
        attempt.Run.Leadership.Admit(new TokenOrigin(Owner, LeadsPerRun: true));
        StepTransaction transaction = new(this, attempt);
        WorkOutcome outcome = await attempt.Run.ExecuteAsync(
            attempt.Hosted.WorkServices, (scope, lost) => RunAsync(scope, transaction, lost));
        transaction.HasSucceeded = outcome is WorkOutcome.Returned;
        return outcome;
    }
}
