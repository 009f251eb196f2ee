using System.Data.Common;

namespace Tenure;

/// <summary>The fence of a group in a database. It opens a connection for each call.</summary>
internal sealed class DataSourceGroupFence(SqlFence sqlFence, DbDataSource source) : DataSourceFence(sqlFence, source), IGroupFence
{
    public string Group { get; } = sqlFence.Scope;

    public Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
        IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default) =>
        UseAsync((fence, connection) => fence.RaiseAsync(connection, tokens, cancellationToken), cancellationToken);

    public Task<FenceStatus> GetPartitionStatusAsync(string partition, CancellationToken cancellationToken = default) =>
        UseAsync((fence, connection) => fence.GetPartitionStatusAsync(connection, partition, cancellationToken), cancellationToken);
}
