using System.Data.Common;

namespace Tenure;

/// <summary>A transaction of the application outside an atomic run. <see cref="WrapperCasts"/> would miss a nested class.</summary>
internal sealed class OwnTransaction(WorkConnection owner, RunContext? run, DbTransaction begun) : WorkTransaction(owner, begun)
{
    public bool IsFenced => run is not null;

    public override Task SaveAsync(string savepointName, CancellationToken cancellationToken = default) =>
        Driver.SaveAsync(savepointName, cancellationToken);

    public override Task RollbackAsync(string savepointName, CancellationToken cancellationToken = default) =>
        Driver.RollbackAsync(savepointName, cancellationToken);

    public override Task ReleaseAsync(string savepointName, CancellationToken cancellationToken = default) =>
        Driver.ReleaseAsync(savepointName, cancellationToken);

    protected override async Task EndAsync(bool commits)
    {
        await using CommandTransaction ending = new(Driver, owner.Driver) { OnEndedAsync = () => owner.OnEndedAsync(run) };
        if (!commits) return;
        TickClaim? claim = CheckedTransaction.Find(owner.Driver, Driver)?.Claim;
        claim?.ThrowIfCannotCommit();
        await ending.CommitAsync();
        claim?.OnCommitted();
    }
}
