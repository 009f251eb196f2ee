using System.Data.Common;
using System.Security.Cryptography;
using System.Text;

namespace Tenure.Startup;

/// <summary>Stores the version of a seed in the table of positions, in the transaction of its effect.</summary>
internal sealed class StepTransaction : IEffect
{
    // The numbers of a version's row. Only a commit in the middle of the step makes the second one visible.
    private const long NotRun = 0, Running = -1, Done = 1;

    private readonly StartupStep _step;
    private readonly StepAttempt _attempt;

    public StepTransaction(StartupStep step, StepAttempt attempt)
    {
        _step = step;
        _attempt = attempt;
    }

    public Features Features { get; } = new();

    public Func<string?>? FindUnsaved { get; set; }

    public static Task<bool> IsDoneAsync(FenceRow row, string version, CancellationToken cancellationToken) =>
        new PositionRows(row).HasCommittedAsync(KindOf(version), Done, cancellationToken);

    /// <summary>Runs the work unless its version is stored. The caller commits.</summary>
    public async Task RunAsync(SqlFence fence, DbTransaction transaction, Func<Task> work, CancellationToken cancellationToken)
    {
        FenceRow row = fence.Row(transaction.Connection!, _attempt.Run.Leadership.Token, ownsTransaction: true);
        FencedTransaction.On(row.Connection)!.IsOfEffect = true;
        PositionRows versions = new(row);
        string kind = KindOf(_step.Version!);
        if (!await TryClaimAsync(versions, transaction, kind, cancellationToken)) return;
        await row.ExecuteAsync(row.Table.Positions.BeginEffect, transaction);
        _attempt.OnRunning();
        await CaughtErrors.RunAsync(
            work, error => GuardRefusals.IsRefusal(error) ? "A guard has refused a write of the step. Write in its transaction." : null);
        cancellationToken.ThrowIfCancellationRequested();
        // A step that has seen the end of its lease may have returned early, and its writes are no longer stopped.
        if (_attempt.Run.Leadership.Remaining == TimeSpan.Zero) throw new OperationCanceledException(cancellationToken);
        await row.RequireIntactAsync(
            "SeedAtStartup", () => versions.EndEffectAsync(transaction, kind, Running, Done, first: null, last: null));
    }

    public void OnWriteBeside(string writer)
    {
        if (RunFlow.IsExempt || AtomicTransaction.Of(this) is not { HasCommitted: false }) return;
        _attempt.Hosted.WorkServices.Unprotected.Warn(
            (_step, writer),
            $"its startup step '{_step.Name}' has a second transaction, with {writer}, which the step's failure does not roll back. "
            + "Write in the step's transaction. If the write is meant to repeat, use RunAtStartup, and save in it");
    }

    /// <summary>A kind has 16 characters.</summary>
    private static string KindOf(string version) => "v." + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(version)), 0, 7);

    private static async Task<bool> TryClaimAsync(
        PositionRows versions, DbTransaction transaction, string kind, CancellationToken cancellationToken)
    {
        try
        {
            long? stored = (await versions.LockAsync(transaction, kind, NotRun, cancellationToken))?.Number;
            if (stored == Done) return false;
            if (stored == Running)
            {
                throw new FenceException(
                    FenceProblem.TransactionAborted,
                    "An earlier run has committed before its end, as DDL does on MariaDB and MySQL, so it may have only a part of its "
                    + "effect. Check its data, and then remove the step, or undo that part and give it a new version.");
            }

            if (await versions.TryReplaceAsync(transaction, kind, NotRun, Running, cancellationToken)) return true;
            throw new FenceException(FenceProblem.Busy, "Another transaction has changed the row of this version. Start again.");
        }
        catch (DbException exception) when (versions.IsUnusable(exception))
        {
            throw versions.Unusable(user: null, exception);
        }
    }
}
