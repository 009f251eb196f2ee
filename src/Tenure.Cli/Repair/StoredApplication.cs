using System.CommandLine;
using System.Data.Common;
using Tenure.Cli.Backends;
using Tenure.Groups;
using Tenure.Jobs;
using Tenure.Protocols.Groups;
using Tenure.Protocols.Schedules;
using Tenure.Repair;

namespace Tenure.Cli.Repair;

/// <summary>
/// Finds an application's elections, jobs and groups without its code, from the table of fences and the backend. Each must know the
/// other's names, because a repair of the wrong backend would succeed without helping.
/// </summary>
internal sealed class StoredApplication(ParseResult parsed, DbDataSource? fences) : IDisposable
{
    private const string AnyName = "repair";

    private readonly ElectionService _service = ElectionPlace.Of(parsed);
    private readonly Stack<LeaderElection> _opened = [];

    private readonly SqlFenceOptions _options =
        parsed.GetValue(PostgresService.FenceTable) is { } table ? new() { Table = table } : new();

    private string Unknown => $"{_service.Place(parsed)}. Check the backend; if it is new, start a replica first";

    public async Task<RepairPlan> PlanAsync(string[] names, RepairChoices choices, CancellationToken cancellationToken)
    {
        LeaderElection store = _service.Open(parsed, names.FirstOrDefault(AnyName), options: null);
        _opened.Push(store);
        FenceCatalog catalog = await ReadCatalogAsync(cancellationToken);
        if (FencesOf(AnyName, isGroup: false) is [IServerProbe database]) store.Clock.Add("the fence's database", database);

        HashSet<string> ofSets = [.. catalog.Jobs.SelectMany(jobs => jobs)];
        IEnumerable<string> roots = names is [] ? catalog.Elections.Except(ofSets).Union(catalog.Groups) : names.Distinct();
        List<Found> found = [];
        foreach (string name in roots) found.Add(await FindAsync(store, name, catalog, cancellationToken));
        if (found.Find(each => each.IsKnown == false) is { } missing && (names is not [] || !found.Any(each => each.IsKnown == true)))
            throw new UsageException($"there is no '{missing.Target.Name}' {Unknown}");

        RepairPlanner planner = new(choices);
        HashSet<string> done = [];
        foreach ((RepairTarget target, HashSet<string> elections, bool? isKnown) in found)
        {
            if (isKnown == false) planner.Omit(target.Name, "it has a fence, but this backend does not know it");
            else await planner.AddAsync(target, [.. elections.Where(done.Add)], cancellationToken);
        }

        if (names is []) await AddUnfencedAsync(store, done, planner, cancellationToken);
        RepairPlan plan = planner.ToPlan();
        return plan.Compared > 0 ? plan : throw new UsageException($"there is no job {Unknown}");
    }

    public void Dispose()
    {
        foreach (LeaderElection election in _opened) election.Dispose();
    }

    /// <summary>Returns null if the backend keeps no trace of an election while nobody leads it.</summary>
    private static async Task<bool?> HasLeaseAsync(LeaderElection owner, CancellationToken cancellationToken)
    {
        if (owner.Backend.Capabilities.ReadLastTokenAsync is { } read) return await read(cancellationToken) > 0;
        return await owner.GetLeaderAsync(cancellationToken) is null ? null : true;
    }

    private async Task AddUnfencedAsync(
        LeaderElection store, HashSet<string> done, RepairPlanner planner, CancellationToken cancellationToken)
    {
        JobListing listing;
        try
        {
            listing = await JobListing.OfStoreAsync(store, "Pass their names with --no-fence", cancellationToken);
        }
        catch (LeaderElectionException refusal) when (!refusal.IsTransient && fences is not null)
        {
            planner.Omit("jobs without a fence", refusal.Message);
            return;
        }

        string[] others = [.. listing.Jobs.Select(job => job.Id).Where(done.Add)];
        RepairTarget target = new(store, Fences: [], store.Clock.Checked(TimeProvider.System))
        {
            HasJobs = true,
            MayLackFences = fences is not null,
        };
        if (others is not []) await planner.AddAsync(target, others, cancellationToken);
    }

    private async Task<FenceCatalog> ReadCatalogAsync(CancellationToken cancellationToken)
    {
        if (fences is null) return FenceCatalog.Of([]);
        SqlFence fence = new(AnyName, _options);
        await using DbConnection connection = await fences.OpenConnectionAsync(cancellationToken);
        // Each file of SQLite has a database with this name.
        string database = $"the database '{(connection.Database == "main" ? connection.DataSource : connection.Database)}'";
        try
        {
            FenceCatalog catalog = await fence.ReadCatalogAsync(connection, cancellationToken);
            return catalog.HasTokens ? catalog : throw new UsageException(
                $"no leader has ever used a fence in {database}; if you have created it anew, pass --no-fence, "
                + "and otherwise name the database of the fences with --fence-connection");
        }
        catch (DbException exception) when (fence.Classify(connection, exception) == SqlErrorKind.NoTable)
        {
            throw new UsageException($"{database} has no table {_options.Table}; {FencePlace.Advice}");
        }
    }

    private async Task<Found> FindAsync(LeaderElection store, string name, FenceCatalog catalog, CancellationToken cancellationToken)
    {
        LeaderElection owner = store.OpenJob(name);
        _opened.Push(owner);
        TimeProvider clock = store.Clock.Checked(TimeProvider.System);
        if (catalog.Groups.Contains(name))
        {
            // A name that has changed its kind has both fences.
            Versioned<GroupState> group = await new GroupDocument(owner).ReadAsync(cancellationToken);
            if (!catalog.Elections.Contains(name) || group.State.Members is not [])
                return new(new(owner, FencesOf(name, isGroup: true), clock) { IsGroup = true }, [], IsKnown: group.Version is not null);
        }

        HashSet<string> elections = await RepairPlanner.FindElectionsAsync(owner, cancellationToken);
        bool hasJobs = elections.Count > 1 || await owner.OpenRecord(ScheduleFormat.Key).ReadAsync(cancellationToken) is not null;
        if (fences is not null && !hasJobs && !catalog.Elections.Contains(name))
            throw new UsageException($"{_options.Table} has no fence of '{name}'; check the name and the database");
        bool? isKnown = hasJobs || fences is null || catalog.Jobs.Contains(name) ? hasJobs : await HasLeaseAsync(owner, cancellationToken);
        elections.UnionWith(catalog.Jobs[name]);
        if (fences is not null && !elections.Overlaps(catalog.Elections))
            throw new UsageException($"{_options.Table} has no fence of '{name}'; {FencePlace.Advice}");
        return new(new(owner, FencesOf(name, isGroup: false), clock) { HasJobs = true }, elections, isKnown);
    }

    private IFence[] FencesOf(string name, bool isGroup) =>
        fences is null ? [] : [(isGroup ? SqlFence.ForGroup(name, _options) : new SqlFence(name, _options)).Over(fences)];

    /// <param name="Target">What one name stands for.</param>
    /// <param name="Elections">Its elections.</param>
    /// <param name="IsKnown">Whether the backend knows the name; null if it cannot tell.</param>
    private sealed record Found(RepairTarget Target, HashSet<string> Elections, bool? IsKnown);
}
