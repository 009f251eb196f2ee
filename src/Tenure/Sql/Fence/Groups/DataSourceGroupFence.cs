using System.Data.Common;

namespace Tenure;

/// <summary>The fence of a group in a database. It opens a connection for each call.</summary>
internal sealed class DataSourceGroupFence(SqlFence sqlFence, DbDataSource source)
    : DataSourceFence(sqlFence, source), IReportingGroupFence
{
    public string Group { get; } = sqlFence.Scope;

    public Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default) =>
        RaiseAsync(tokens, progress: null, cancellationToken);

    public Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, RaiseProgress? progress, CancellationToken cancellationToken) =>
        Spare.RaiseAsync(tokens, () => UseAsync(
            (fence, connection) => fence.RaiseAsync(connection, tokens, progress, cancellationToken),
            cancellationToken));

    public Task<FenceStatus> GetPartitionStatusAsync(string partition, CancellationToken cancellationToken = default) =>
        UseAsync((fence, connection) => fence.GetPartitionStatusAsync(connection, partition, cancellationToken), cancellationToken);
}
