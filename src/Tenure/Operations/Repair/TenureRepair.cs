using Tenure.Jobs;
using Tenure.Repair;

namespace Tenure;

/// <summary>
/// Repairs all elections, jobs and groups of a host after a wrong clock, a restore or a move to another backend. The container
/// offers it.
/// </summary>
public sealed class TenureRepair
{
    private readonly IServiceProvider _services;

    internal TenureRepair(IServiceProvider services) => _services = services;

    /// <summary>Compares their leases, records, fences and positions. Call <see cref="RepairPlan.ApplyAsync"/> to repair them.</summary>
    /// <exception cref="ArgumentException">The choices contradict each other.</exception>
    /// <exception cref="LeaderElectionException">A backend or a fence cannot be read, or this machine's clock is wrong.</exception>
    public async Task<RepairPlan> PlanAsync(RepairChoices choices = RepairChoices.None, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        if (choices.HasFlag(RepairChoices.RunLostTicks | RepairChoices.DismissLostTicks))
            throw new ArgumentException("Lost ticks can be run again or dismissed, but not both.", nameof(choices));
        RepairPlanner planner = new(choices);
        foreach (Registration registration in Registration.AllIn(_services))
        {
            try
            {
                HostedElection hosted = HostedElection.Find(_services, registration.Name)!;
                RepairTarget target = RepairTarget.Of(hosted);
                await planner.AddAsync(target, await FindElectionsAsync(hosted, target, cancellationToken), cancellationToken);
            }
            catch (Exception exception) when (RepairPlan.FailureOf(registration.Name, exception) is { } failure)
            {
                throw failure;
            }
        }

        return planner.ToPlan();
    }

    private static async Task<HashSet<string>> FindElectionsAsync(
        HostedElection hosted, RepairTarget target, CancellationToken cancellationToken)
    {
        if (target.IsGroup) return [];

        // This throws if the database has no such fence, and so is the wrong one.
        foreach (IFence fence in target.Fences) await fence.GetStatusAsync(cancellationToken);
        if (!target.HasJobs) return [target.Name];
        HashSet<string> elections = await RepairPlanner.FindElectionsAsync(target.Owner, cancellationToken);
        elections.UnionWith(hosted.GetService<HostedJobSet>().Dispatcher.GetJobs().Select(job => job.Election).OfType<string>());

        // A tenant that has left may return.
        foreach (DatabaseFence database in target.Fences.OfType<DatabaseFence>())
        {
            FenceCatalog? catalog =
                await database.UseAsync((fence, connection) => fence.ReadCatalogAsync(connection, cancellationToken), cancellationToken);
            elections.UnionWith(catalog?.Jobs[target.Name] ?? []);
        }

        return elections;
    }
}
