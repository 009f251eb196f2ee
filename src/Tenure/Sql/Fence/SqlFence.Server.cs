using System.Data.Common;

namespace Tenure;

// The time and the identity of the fence's server.
public sealed partial class SqlFence
{
    /// <summary>It opens no connection to a database that is known to have no server, because a test may share its only one.</summary>
    internal async Task<ServerStatus?> ReadServerAsync(DatabaseFence database, CancellationToken cancellationToken)
    {
        if (_table is { Provider.Server: null }) return null;
        ElectionRuntime runtime = ElectionRuntime.Of(time: null);

        // The application's code opens the connection, and must not block the elections' threads.
        await runtime.SwitchToThreadPool();
        return await database.UseAsync((_, open) => QueryAsync(open), cancellationToken);

        async Task<ServerStatus?> QueryAsync(DbConnection open)
        {
            using IDisposable untraced = Untraced.Start();
            if (Table(open).Provider.Server is not { } server) return null;
            return await server.ReadAsync(open, cancellationToken) ?? throw new TimeRefusedException(server.ReadTime);
        }
    }
}
