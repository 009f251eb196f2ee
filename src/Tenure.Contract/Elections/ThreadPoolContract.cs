using System.Globalization;
using System.Reflection;

namespace Tenure.Contract;

/// <summary>
/// Tests that a leader keeps its lease while its own work blocks every thread of the pool. Inherit it if your backend
/// renews without the pool, for example with blocking I/O. The test would starve other tests, so put your class into a
/// collection that has <c>DisableParallelization</c>.
/// </summary>
/// <remarks>The environment variable <c>TENURE_STARVE_SECONDS</c> sets how long the pool is blocked.</remarks>
public abstract class ThreadPoolContract : ElectionTestBase
{
    protected override TimeSpan Lease => TimeSpan.FromSeconds(3);

    private TimeSpan Starvation => Environment.GetEnvironmentVariable("TENURE_STARVE_SECONDS") is { Length: > 0 } seconds
        ? TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture))
        : Lease * 1.5;

    /// <summary>Returns the service. It must not need this process's thread pool either.</summary>
    protected abstract Task<ICoordinator> CoordinatorAsync();

    [SkippableFact]
    public async Task A_leader_keeps_its_lease_while_every_thread_of_the_pool_is_blocked()
    {
        LeaderElection candidate = Candidate(await CoordinatorAsync(), "a");
        await using Leadership leadership = await CampaignAsync(candidate);

        ShouldOutlastStarvation(leadership);

        await RenewedAsync(leadership);
        (await candidate.GetLeaderAsync()).ShouldNotBeNull().TokenNumber.ShouldBe(leadership.Token.Number);
    }

    /// <summary>Starves the pool for longer than a lease, and fails if a leadership ends meanwhile.</summary>
    protected void ShouldOutlastStarvation(params Leadership[] leaderships)
    {
        GetType().GetCustomAttribute<CollectionAttribute>().ShouldNotBeNull(
            $"{GetType().DisplayName()} starves the thread pool, so it needs [Collection] and a [CollectionDefinition] with "
            + "DisableParallelization = true");
        using StarvedThreadPool pool = new();
        WaitHandle.WaitAny([.. leaderships.Select(leadership => leadership.Lost.WaitHandle)], Starvation);
        pool.IsStarved.ShouldBeTrue();
        foreach (Leadership leadership in leaderships)
        {
            leadership.LossReason.ShouldBeNull($"the leader of '{leadership.Token.Scope}' must keep its lease");
            leadership.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);
        }
    }
}
