using System.Data.Common;

namespace Tenure;

/// <summary>A fence in a database, for code that knows only <see cref="IFence"/>. It opens a connection for each call.</summary>
internal class DataSourceFence(SqlFence sqlFence, DbDataSource source) : DatabaseFence(sqlFence)
{
    public override DbDataSource Source => source;

    public override Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
        UseAsync((fence, connection) => fence.GetStatusAsync(connection, cancellationToken), cancellationToken)!;

    public override async Task<T?> UseAsync<T>(Func<SqlFence, DbConnection, Task<T>> action, CancellationToken cancellationToken)
        where T : default
    {
        CallerContext.Leave();
        await using DbConnection connection = await OpenAsync(cancellationToken);
        await Spare.OnOpenedAsync(connection, cancellationToken);
        return await action(Fence, connection);
    }

    private async Task<DbConnection> OpenAsync(CancellationToken cancellationToken)
    {
        Spare.CountOpening(1);
        try
        {
            using OpenCancellation opening = new(cancellationToken);
            return await source.OpenConnectionAsync(opening.Token);
        }
        finally
        {
            Spare.CountOpening(-1);
        }
    }
}
