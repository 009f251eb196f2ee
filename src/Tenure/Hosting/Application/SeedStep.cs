using System.Data.Common;
using Tenure.Startup;

namespace Tenure.Application;

/// <summary>A step that is one fenced transaction, which also stores its version. The database alone says whether it is done.</summary>
internal sealed class SeedStep(
    HostedApplication application, string name, string version, SeedOptions options, Func<IServiceProvider, CancellationToken, Task> seed)
    : StartupStep(application.Name, name, version ?? throw new ArgumentNullException(nameof(version)), options.WaitTimeout)
{
    public override string? FindProblem(HostedElection hosted) => hosted.Registration.HasPartitions
        ? "a group's fence accepts only partitions. Give RunForEachTenant another name than the application's."
        : null;

    public override async Task<StepState> ReadAsync(HostedElection hosted, LeaderElection candidate, CancellationToken cancellationToken)
    {
        try
        {
            return FindDatabase(hosted) is { } database ? await database.UseAsync(ReadRowsAsync, cancellationToken) : default;
        }
        catch (Exception exception) when (exception is DbException or FenceException)
        {
            // The transaction checks again, with the application's retries, and has the better message.
            return default;
        }

        async Task<StepState> ReadRowsAsync(SqlFence fence, DbConnection connection)
        {
            Dictionary<string, long> highest = await fence.ReadHighestAsync(connection, [candidate.Name], cancellationToken);
            bool isDone = await StepTransaction.IsDoneAsync(fence.Row(connection, candidate.Name), Version!, cancellationToken);
            await fence.EndReadsAsync(connection, cancellationToken);
            return new(isDone, highest.GetValueOrDefault(candidate.Name));
        }
    }

    public override async Task<WorkOutcome> ExecuteAsync(StepAttempt attempt)
    {
        // As for a job of a set, the owner's fence adds a row for this election, and its guards accept the token.
        attempt.Run.Leadership.Admit(new TokenOrigin(Owner));
        StepTransaction transaction = new(this, attempt);
        WorkOutcome outcome = await attempt.Run.ExecuteAsync(attempt.Hosted.WorkServices, (scope, lost) =>
        {
            scope.Context.Begin(transaction);
            return application.Database.RunAtomicAsync(scope, tick: null, transaction, () => seed(scope.ServiceProvider, lost), lost);
        });
        attempt.Run.Context?.End(hasSucceeded: outcome is WorkOutcome.Returned);
        return outcome;
    }
}
