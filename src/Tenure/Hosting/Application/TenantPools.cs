using System.Data.Common;

namespace Tenure.Application;

/// <summary>
/// At the end of a tenant's job, closes the idle connections to its database. Each database has a pool of its own, so one tick of a
/// hundred tenants would fill the server. The pools that the first runs have used stay, among them all that tenants share.
/// </summary>
internal sealed class TenantPools(ApplicationDatabase database, WorkScope scope) : IDisposable
{
    private const int MaxKept = 10;

    public void Dispose()
    {
        Kept kept = scope.Services.Features.Get<Kept>();
        foreach ((SqlProvider provider, DbConnection connection) in database.ConnectionsIn(scope))
        {
            // A connection shows other keys and no password once it has been open.
            DbConnectionStringBuilder settings = ConnectionSettings.Parse(connection, connection.ConnectionString);
            settings.Remove("Password");
            lock (kept)
            {
                if (kept.Count < MaxKept) kept.Add(settings.ConnectionString);
                if (kept.Contains(settings.ConnectionString)) continue;
            }

            provider.ClearPool(connection);
        }
    }

    private sealed class Kept : HashSet<string>;
}
