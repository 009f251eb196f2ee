using System.Data.Common;
using Tenure.Sql;

namespace Tenure;

/// <summary>A host's fence in a SQL database, whether its connections come from a data source or from an ORM.</summary>
internal interface IDatabaseFence : IMultiElectionFence, IServerProbe
{
    /// <summary>Identifies the database, which need not exist yet. It throws if only a work knows the database.</summary>
    DbDataSource Source { get; }

    SpareConnection Spare { get; }

    int? IMultiElectionFence.PoolSize
    {
        get
        {
            try
            {
                return PoolSettings.MaxSize(Source.ConnectionString);
            }
            catch (Exception)
            {
                // Without a tenant, the application's code may throw anything.
                return null;
            }
        }
    }

    /// <summary>Runs an action on an open connection. Returns the default value if only a work knows the database.</summary>
    Task<T?> UseAsync<T>(Func<SqlFence, DbConnection, Task<T>> action, CancellationToken cancellationToken);

    async Task<List<FencingToken>> IMultiElectionFence.ListTokensAsync(CancellationToken cancellationToken) =>
        await UseAsync((fence, connection) => fence.ListTokensAsync(connection, cancellationToken), cancellationToken) ?? [];

    Task<List<FencingToken>> IMultiElectionFence.PeekTokensAsync(CancellationToken cancellationToken) =>
        Spare.PeekTokensAsync(cancellationToken);
}
