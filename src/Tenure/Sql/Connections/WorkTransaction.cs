using System.Data;
using System.Data.Common;

namespace Tenure;

/// <summary>A transaction that a work's code has begun. Unlike with the driver's own, Tenure sees its end.</summary>
internal abstract class WorkTransaction(DbConnection connection, DbTransaction driver) : DbTransaction
{
    /// <summary>The transaction that its commands run in.</summary>
    public DbTransaction Driver => driver;

    public bool HasEnded { get; private set; }

    public bool HasRolledBack { get; private set; }

    public override IsolationLevel IsolationLevel => driver.IsolationLevel;

    public override bool SupportsSavepoints => true;

    protected override DbConnection? DbConnection => HasEnded ? null : connection;

    public override void Commit() => Synchronously.Run(() => CommitAsync());

    public override void Rollback() => Synchronously.Run(() => RollbackAsync());

    public override void Save(string savepointName) => Synchronously.Run(() => SaveAsync(savepointName));

    public override void Rollback(string savepointName) => Synchronously.Run(() => RollbackAsync(savepointName));

    public override void Release(string savepointName) => Synchronously.Run(() => ReleaseAsync(savepointName));

    public override Task CommitAsync(CancellationToken cancellationToken = default) =>
        cancellationToken.IsCancellationRequested ? Task.FromCanceled(cancellationToken) : EndOnceAsync(commits: true);

    public override Task RollbackAsync(CancellationToken cancellationToken = default) => EndOnceAsync(commits: false);

    public override async ValueTask DisposeAsync()
    {
        CallerContext.Leave();
        // An error here would hide the one that has caused the rollback.
        if (!HasEnded) await RollbackAsync().SuppressThrowing();
        await base.DisposeAsync();
    }

    protected override void Dispose(bool disposing)
    {
        if (!HasEnded) Synchronously.Run(() => DisposeAsync().AsTask());
        base.Dispose(disposing);
    }

    protected abstract Task EndAsync(bool commits);

    private async Task EndOnceAsync(bool commits)
    {
        CallerContext.Leave();
        if (HasEnded) throw new InvalidOperationException("The transaction has already ended.");
        try
        {
            HasRolledBack = !commits;
            await EndAsync(commits);
        }
        finally
        {
            HasEnded = true;
        }
    }
}
