using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>The fence of a group in a context's database.</summary>
internal sealed class DbContextGroupFence<TContext>(IServiceProvider services, SqlFence fence)
    : DbContextFence<TContext>(services, fence), IReportingGroupFence
    where TContext : DbContext
{
    public string Group => Fence.Scope;

    public Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default) =>
        RaiseAsync(tokens, progress: null, cancellationToken);

    public Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, RaiseProgress? progress, CancellationToken cancellationToken) =>
        Spare.RaiseAsync(tokens, () => UseConnectionAsync(
            connection => Fence.RaiseAsync(connection, tokens, progress, cancellationToken),
            withoutDatabase: [],
            cancellationToken));

    public Task<FenceStatus> GetPartitionStatusAsync(string partition, CancellationToken cancellationToken = default) =>
        UseConnectionAsync(
            connection => Fence.GetPartitionStatusAsync(connection, partition, cancellationToken),
            new FenceStatus(GroupScope.Of(Group, partition), null),
            cancellationToken);
}
