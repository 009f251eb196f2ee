using System.Text;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Schedules;

/// <summary>How jobs are renamed and removed while no replica runs.</summary>
public sealed class JobAliasTests : IDisposable
{
    private readonly RecordStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Each_name_leads_to_the_first_election_also_after_a_rename_back()
    {
        await (await _store.AddJobAsync("a")).RenameAsync("b");
        await Job("b").RenameAsync("c");
        await Job("c").PauseAsync();
        (await ResolveAsync("b", former: "a")).ShouldBe("a");

        JobStatus status = (await Job("a").GetStatusAsync())!;
        (status.Name, status.IsPaused).ShouldBe(("c", true));
        Encoding.UTF8.GetString((await RecordOf("c"))!.Content.Span).ShouldBe("schedule alias 1\na");
        (await ResolveAsync("a", former: "c")).ShouldBe("a");
        (await Job("b").GetStatusAsync())!.Name.ShouldBe("a");
    }

    [Fact]
    public async Task A_former_name_without_a_record_is_kept_for_replicas_that_start_later()
    {
        (await ResolveAsync("c", former: "b")).ShouldBe("b");
        (await ResolveAsync("b", former: "a")).ShouldBe("a");

        (await ResolveAsync("c")).ShouldBe("a");
        (await RecordOf("a")).ShouldBeNull();
    }

    [Fact]
    public async Task A_former_name_that_the_store_has_lost_leads_to_the_job()
    {
        await _store.AddJobAsync("new");

        (await ResolveAsync("new", former: "old")).ShouldBe("new");

        (await ResolveAsync("old")).ShouldBe("new");
    }

    [Fact]
    public async Task Opposite_renames_that_cross_agree_on_one_election()
    {
        BeforeNextWrite(() => ResolveAsync("a", former: "b"));

        (await ResolveAsync("b", former: "a")).ShouldBe("a");

        await _store.AddJobAsync("a");
        (await Job("b").GetStatusAsync())!.Name.ShouldBe("a");
    }

    [Fact]
    public async Task A_name_that_another_job_takes_first_is_refused()
    {
        ScheduledJob job = await _store.AddJobAsync("a");
        BeforeNextWrite(() => _store.AddJobAsync("b"));

        (await Should.ThrowAsync<LeaderElectionException>(job.RenameAsync("b"))).Message.ShouldContain("another job has");

        (await job.GetStatusAsync())!.Name.ShouldBe("a");
        (await ResolveAsync("b")).ShouldBe("b");
    }

    [Fact]
    public async Task A_job_whose_fence_keeps_one_token_is_not_renamed()
    {
        ScheduledJob job = await _store.AddJobAsync("a");
        await new ScheduleDocument(_store.Open("a")).UpdateAsync(seen => seen.State! with { HasFixedName = true }, default);

        (await Should.ThrowAsync<LeaderElectionException>(job.RenameAsync("b"))).Message.ShouldContain("its fence");

        (await RecordOf("b")).ShouldBeNull();
    }

    [Fact]
    public async Task A_job_that_does_not_exist_takes_no_name()
    {
        await Should.ThrowAsync<LeaderElectionException>(Job("typo").RenameAsync("b"));

        (await RecordOf("b")).ShouldBeNull();
    }

    [Theory]
    [InlineData("")]
    [InlineData("a\nb")]
    public async Task A_damaged_alias_is_refused(string target)
    {
        await _store.Open("a").OpenRecord("schedule")
            .TryWriteAsync(Encoding.UTF8.GetBytes($"schedule alias 1\n{target}"), expected: null, default);

        (await Should.ThrowAsync<LeaderElectionException>(ResolveAsync("a"))).Message.ShouldContain("damaged alias");
    }

    [Fact]
    public async Task A_change_through_a_decorator_and_an_alias_is_announced_to_the_set()
    {
        await (await _store.AddJobAsync("a", set: "shop")).RenameAsync("b");
        JobCatalog catalog = new(_store.Open("shop"));
        string? before = (await catalog.ReadNextAsync(version: null, () => { }, default)).Version;

        await new ScheduledJob(new FencedElection(_store.Open("b"), services: null!)).RunNowAsync();

        Versioned<CatalogState> after = await catalog.ReadNextAsync(version: null, () => { }, default);
        after.Version.ShouldNotBe(before);
        after.State.Names.Distinct().ShouldBe(["a"]);
    }

    [Fact]
    public async Task A_removed_job_leaves_its_set_and_takes_no_request()
    {
        ScheduledJob job = await _store.AddJobAsync("a", set: "shop");
        JobCatalog catalog = new(_store.Open("shop"));
        await catalog.AddAsync(["a", "b"], default);

        await job.RemoveAsync();

        (await catalog.ReadNamesAsync(default)).ShouldBe(["b"]);
        (await job.GetStatusAsync()).ShouldBeNull();
        await Should.ThrowAsync<LeaderElectionException>(job.RunNowAsync());
    }

    private ScheduledJob Job(string name) => new(_store.Open(name));

    private Task<VersionedContent?> RecordOf(string name) => _store.Open(name).OpenRecord("schedule").ReadAsync(default);

    private Task<string> ResolveAsync(string name, string? former = null) =>
        JobAlias.ResolveAsync(_store.Open("shop"), name, former, default);

    private void BeforeNextWrite(Func<Task> other) => _store.BeforeWrite = _ =>
    {
        _store.BeforeWrite = _ => Task.CompletedTask;
        return other();
    };
}
