using System.Data.Common;
using System.Security.Cryptography;
using System.Text;

namespace Tenure.Startup;

/// <summary>Stores the version of a <see cref="DataStep"/> in the table of positions, in the transaction of its effect.</summary>
internal sealed class StepTransaction : IEffect
{
    // The numbers of a version's row. Only a commit in the middle of the step makes the second one visible.
    private const long NotRun = 0, Running = -1, Done = 1;

    private const string Method = "ExecuteOnceAtStartup";

    private readonly DataStep _step;
    private readonly StepAttempt _attempt;
    private volatile InvalidOperationException? _refusal;
    private volatile bool _isWorking;

    public StepTransaction(DataStep step, StepAttempt attempt)
    {
        _step = step;
        _attempt = attempt;
        Leadership leadership = attempt.Run.Leadership;
        leadership.Token.Host(leadership).Features.GetOrAdd(this);
    }

    public HostedElection Hosted => _attempt.Hosted;

    public Features Features { get; } = new();

    public Func<string?>? FindUnsaved { get; set; }

    /// <summary>From then on, a singleton's loop or context that has inherited the step's leadership is ordinary code.</summary>
    public bool HasSucceeded { get; set; }

    /// <summary>Returns null unless the token is that of a data step.</summary>
    public static StepTransaction? Of(FencingToken token) => token.Hosted?.Features.Find<StepTransaction>();

    public static Task<bool> IsDoneAsync(FenceRow row, string version, CancellationToken cancellationToken) =>
        new PositionRows(row).HasCommittedAsync(KindOf(version), Done, cancellationToken);

    /// <summary>Runs the work unless its version is stored. The caller commits.</summary>
    public async Task RunAsync(SqlFence fence, DbTransaction transaction, Func<Task> work, CancellationToken cancellationToken)
    {
        FenceRow row = fence.Row(transaction.Connection!, _attempt.Run.Leadership.Token, ownsTransaction: true);
        PositionRows versions = new(row);
        string kind = KindOf(_step.Version!);
        if (!await TryClaimAsync(versions, transaction, kind, cancellationToken)) return;
        await row.ExecuteAsync(row.Table.Positions.BeginEffect, transaction);
        _attempt.OnRunning();
        await RunWorkAsync(work);
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfCannotCommit();
        await row.RequireIntactAsync(Method, () => versions.EndEffectAsync(transaction, kind, Running, Done, last: null));
    }

    public void OnWriteBeside(string writer, bool isRepeatable)
    {
        if (UnprotectedWrites.AreIntended) return;
        if (!isRepeatable)
        {
            throw Refuse(
                $"The step writes with an instance of {writer} from another scope, or one that has not joined its transaction",
                " If an interface of the context gives you a second instance, register it in a way that returns the step's. "
                + "Data Protection makes a scope to store its first key, so create that key in an earlier RunAtStartup.");
        }

        // The step's own transaction begins before its work.
        if (!_isWorking) return;
        string problem = $"its startup step '{_step.Name}' has a second transaction, with {writer}, which the step's failure "
            + "does not roll back. Write in the step's transaction. If the write is meant to repeat, use RunAtStartup, and save in it";
        if (Hosted.WorkServices.Unprotected.Report((_step, writer), problem) is { } refusal) throw _refusal = refusal;
    }

    /// <summary>Returns the error for a write that could not have one effect. The step fails even if it catches this.</summary>
    public InvalidOperationException Refuse(string problem, string hint = "") => _refusal = new(
        $"{problem}, so it could not have one effect. Write only in the transaction of {Method}, or use RunAtStartup if the step "
        + $"can continue after a crash at any point, and let it save by itself: see docs/library/startup.md.{hint}");

    private async Task RunWorkAsync(Func<Task> work)
    {
        _isWorking = true;
        try
        {
            await CaughtErrors.RunAsync(
                work,
                error => GuardRefusals.IsRefusal(error) ? "A guard has refused a write of the step. Write in its transaction." : null);
        }
        catch (Exception) when (_refusal is not null)
        {
            // A library may have wrapped or replaced the refusal, which says more.
        }
        finally
        {
            _isWorking = false;
        }

        if (_refusal is { } caught) throw new InvalidOperationException(caught.Message, caught);
    }

    private void ThrowIfCannotCommit()
    {
        if (FindUnsaved?.Invoke() is not { } context) return;
        throw new InvalidOperationException(
            $"The step has left changes unsaved in an instance of {context}, so its version is not stored. Only the step's own "
            + "context is saved when it returns. Register an interface in a way that returns that instance, or let the other "
            + "context join the transaction and save it. To discard the changes, use AsNoTracking: see docs/library/startup.md.");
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
                    + "effect. Check its data, and then remove the step or give it a new version.");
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
