using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Testing.Elections;
using Tenure.Tests.Fences;

namespace Tenure.Tests.Schedules;

public sealed class JobListingTests(FencedKeysOnEtcdTests.Server etcd) : IClassFixture<FencedKeysOnEtcdTests.Server>
{
    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_job_is_found_behind_a_whole_page_of_other_records()
    {
        using LeaderElection election = new EtcdCoordinator(await etcd.Cluster)
            .CreateCandidate("statement:a/é", new LeaderElectionOptions(), TimeProvider.System);
        foreach (int[] batch in Enumerable.Range(0, 700).Chunk(50))
            await Task.WhenAll(batch.Select(key => StoreAsync(election, $"{key}")));
        await StoreAsync(election, ScheduleFormat.Key);

        (await ScheduledJob.ListAsync(election)).ShouldHaveSingleItem().Name.ShouldBe("statement:a/é");
    }

    [Fact]
    public async Task Any_election_in_memory_lists_the_jobs_beside_it()
    {
        InMemoryElections store = new();
        using LeaderElection report = LeaderElection.CreateInMemory("report", store);
        using LeaderElection other = LeaderElection.CreateInMemory("other", store);
        await StoreAsync(report, ScheduleFormat.Key);

        (await ScheduledJob.ListAsync(other)).ShouldHaveSingleItem().Name.ShouldBe("report");
    }

    [Fact]
    public void The_key_of_an_object_is_taken_for_a_name_only_if_it_has_no_digest()
    {
        string[] names = ["report", "report.job", "a:b", "a:b.job", new string('n', 200) + ".job"];

        ObjectKey.NamesOf(names.Select(name => ObjectKey.Of("shop/tenure/", name)), ".job")
            .ShouldBe(["report.job", null, null]);
    }

    [Fact]
    public async Task Former_tenants_cost_a_list_few_reads()
    {
        using RecordStore store = new();
        await StoreTenantsAsync(store, "shop", areRemoved: true);
        await store.AddJobAsync("bill:moved", "billing");
        await new JobCatalog(store.Open("billing")).AddAsync(["bill:moved"], default);
        await store.AddJobAsync("single:job");
        store.Requests.Clear();

        (await ScheduledJob.ListAsync(store.Open("any"))).Select(job => job.Name).ShouldBe(["bill:moved", "bill:present", "single:job"]);

        store.Requests.Count.ShouldBeLessThan(30);
    }

    [Theory]
    [InlineData(null, false, 202)]
    [InlineData("shop", false, 202)]
    [InlineData("set-without-catalog", true, 2)]
    public async Task Jobs_that_no_catalog_lists_are_found(string? set, bool areRemoved, int expected)
    {
        using RecordStore store = new();
        await StoreTenantsAsync(store, set, areRemoved);
        await store.AddJobAsync("bill:unlisted", set);

        (await ScheduledJob.ListAsync(store.Open("any"))).Count.ShouldBe(expected);
    }

    private static async Task StoreTenantsAsync(RecordStore store, string? set, bool areRemoved)
    {
        for (int tenant = 0; tenant < 200; tenant++) await StoreAsync(store.Open($"bill:{tenant}"), ScheduleFormat.Key, set, areRemoved);
        await store.AddJobAsync("bill:present", "shop");
        await new JobCatalog(store.Open("shop")).AddAsync(["bill:present"], default);
    }

    private static Task<string?> StoreAsync(LeaderElection election, string key, string? set = null, bool isRemoved = false)
    {
        ScheduleState idle = new(
            Schedule.Never, "UTC", Token: 1, Cursor: 0, Next: null, Skipped: 0, RetryAt: null,
            IsPaused: false, ResumedAt: null, IsRequested: false, Runs: [])
        {
            Set = set,
            IsRemoved = isRemoved,
        };
        return election.OpenRecord(key).TryWriteAsync(ScheduleFormat.Write(idle), null, CancellationToken.None);
    }
}
