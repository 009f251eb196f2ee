using System.Data.Common;
using Tenure.Groups;

namespace Tenure.Application;

/// <summary>
/// Fails the runs of tenants whose ids are equal for their database, because each would change the rows of both. A replica runs
/// only tenants that it has listed, so of two replicas with different lists, at most one runs such a tenant.
/// </summary>
internal sealed class AlikeTenants(HostedApplication application)
{
    private volatile Dictionary<string, string[]> _alike = [];

    /// <summary>Returns the same ids.</summary>
    public string[] Remember(IServiceProvider services, IEnumerable<string> listed)
    {
        string[] ids = NameList.Collect(listed);
        Dictionary<string, string[]> alike = ids.OfType<string>().Distinct()
            .GroupBy(id => id.TrimEnd(' '), StringComparer.OrdinalIgnoreCase)
            .Where(same => same.Count() > 1)
            .ToDictionary(same => same.Key, same => same.ToArray(), StringComparer.OrdinalIgnoreCase);
        _alike = alike.Count > 0 && IgnoresCase(services) ? alike : [];
        return ids;
    }

    public Task FilterAsync(RunFilterContext run, RunFilterDelegate next)
    {
        if (run.Tenant is not { } tenant || !_alike.TryGetValue(tenant.TrimEnd(' '), out string[]? ids)) return next(run);
        throw new InvalidOperationException(
            $"The tenants '{ids[0]}' and '{ids[1]}' would change the same rows, because their database ignores case by default: "
            + "list only one of them in UseTenants, or give one another id.");
    }

    private bool IgnoresCase(IServiceProvider services)
    {
        if (application.Options.Fence.Dialect is { } dialect) return SqlProviders.Of(dialect).IgnoresCase;
        try
        {
            using DbConnection? connection = application.Database.SourceOfElections(services)?.CreateConnection();
            return connection is not null && SqlProviders.Detect(connection, nameof(SqlFenceOptions)).IgnoresCase;
        }
        catch (UnknownClientException)
        {
            // Only the tenants have databases or schemas, so they share no rows.
            return false;
        }
    }
}
