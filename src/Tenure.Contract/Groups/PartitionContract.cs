using System.Collections.Concurrent;
using Tenure.Groups;
using Tenure.Protocols.Groups;
using Tenure.Records;

namespace Tenure.Contract;

/// <summary>
/// The contract of groups of partitions. Inherit it if your backend offers records. Each test also checks that a partition
/// starts only after its previous leadership is over, and with a higher token. If the service is polled, choose a short interval.
/// </summary>
public abstract class PartitionContract : ElectionTestBase
{
    private const int Count = 12;

    private readonly Dictionary<string, MemberProcess> _members = [];
    private readonly List<Run> _runs = [];
    private readonly ConcurrentQueue<string> _violations = [];
    private ICoordinator _coordinator = null!;

    /// <summary>No test waits for this lease to expire, and none expects that.</summary>
    protected override TimeSpan Lease => TimeSpan.FromSeconds(20);

    /// <summary>The lease of the member that dies. One test waits for it to expire.</summary>
    protected virtual TimeSpan ShortLease => TimeSpan.FromSeconds(2);

    /// <summary>All starts of work, in their order.</summary>
    private Run[] Runs
    {
        get
        {
            lock (_runs) return [.. _runs];
        }
    }

    private Run[] Active => [.. Runs.Where(run => run.Leadership.LossReason is null)];

    public override async Task DisposeAsync()
    {
        await Task.WhenAll(_members.Values.Select(member => member.StopAsync())).WaitAsync(Deadline);
        foreach (MemberProcess member in _members.Values) member.Dispose();
        await base.DisposeAsync();
        _violations.ShouldBeEmpty();
    }

    /// <summary>Returns the service. Tests may share it.</summary>
    protected abstract Task<ICoordinator> CoordinatorAsync();

    [SkippableFact]
    public async Task Each_partition_has_one_owner_and_a_join_moves_only_the_newcomers_share()
    {
        await StartAsync("a");
        MemberProcess b = await StartAsync("b");
        await BalancedAsync("a", "b");
        int before = Runs.Length;

        await StartAsync("c");

        await BalancedAsync("a", "b", "c");
        Runs[before..].Select(run => run.Member).ShouldBe(Enumerable.Repeat("c", Count / 3));
        GroupSnapshot group = await b.Group.GetAsync();
        Active.ShouldAllBe(run => group.OwnerOf(run.Partition.Number)!.CandidateId == run.Member);
        Active.Select(run => run.Leadership.Token.Scope)
            .ShouldBe(Enumerable.Range(0, Count).Select(number => $"{Election}/{number}"), ignoreOrder: true);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_member_that_leaves_keeps_its_partitions_until_their_work_has_ended()
    {
        TaskCompletionSource mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
        MemberProcess b = await StartAsync("b");
        await BalancedAsync("b");
        MemberProcess a = await StartAsync("a", drain: mayEnd.Task.WaitAsync(Deadline));
        await BalancedAsync("a", "b");
        Run[] leaving = ActiveOn("a"), staying = ActiveOn("b");

        Task stopped = a.StopAsync();
        await Task.WhenAll(leaving.Select(run => LostAsync(run.Leadership)));
        GroupSnapshot draining = await b.Group.GetAsync();
        mayEnd.SetResult();
        await stopped.WaitAsync(Deadline);

        leaving.ShouldAllBe(run => draining.OwnerOf(run.Partition.Number)!.CandidateId == "a");
        await BalancedAsync("b");
        staying.ShouldBeSubsetOf(Active);
        await b.StopAsync().WaitAsync(Deadline);
        (await b.Group.GetAsync()).Members.ShouldBeEmpty();
        foreach (GroupMember member in draining.Members) await VacantAsync(Seat.NameOf(Election, member.Seat));
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task The_partitions_of_a_member_that_dies_move_after_its_lease()
    {
        MemberProcess dying = await StartAsync("a", lease: ShortLease);
        MemberProcess b = await StartAsync("b");
        await StartAsync("c");
        await BalancedAsync("a", "b", "c");

        dying.Dispose();

        await BalancedAsync("b", "c");
        (await b.Group.GetAsync()).Members.Select(member => member.CandidateId).ShouldBe(["b", "c"], ignoreOrder: true);
    }

    [SkippableFact]
    public async Task Each_name_runs_once_and_a_name_that_returns_has_a_higher_token()
    {
        string[] all = ["acme", "Acme", "eu/globex", "Müller & Söhne"], listed = all;
        await StartAsync("a", names: () => Volatile.Read(ref listed));
        await StartAsync("b", names: () => Volatile.Read(ref listed));
        await UntilAsync("two names on each member", () => Task.FromResult(ActiveOn("a").Length == 2 && ActiveOn("b").Length == 2));

        foreach (string[] names in (string[][])[all[1..], all])
        {
            Volatile.Write(ref listed, names);
            foreach (MemberProcess member in _members.Values) member.Group.RefreshNames();
            await UntilAsync($"the work of {string.Join(", ", names)}", () => Task.FromResult(
                Active.Select(run => run.Leadership.Token.Scope).ToHashSet().SetEquals(names.Select(name => $"{Election}/{name}"))));
        }
    }

    [SkippableFact]
    public async Task A_member_with_another_count_is_refused_and_the_owners_are_not_disturbed()
    {
        MemberProcess a = await StartAsync("a");
        await BalancedAsync("a");
        long version = (await a.Group.GetAsync()).Version;

        MemberProcess other = await StartAsync("b", count: Count + 1);

        LeaderElectionException refusal = await Should.ThrowAsync<LeaderElectionException>(other.Running.WaitAsync(Deadline));
        refusal.Message.ShouldContain($"it has {Count} partitions, but this member is configured for {Count + 1}");
        (await a.Group.GetAsync()).Version.ShouldBe(version);
        Active.ShouldBe(Runs);
    }

    /// <summary>A member gives up its partitions if it has had no response about the record for three leases.</summary>
    [SkippableFact]
    public async Task A_member_reads_the_record_of_an_idle_group_in_each_lease()
    {
        var record = (ServiceRecord)Candidate(await CoordinatorAsync(), "a", ShortLease).OpenRecord(GroupFormat.Key);
        int responses = 0;

        _ = record.ReadNextAsync(version: null, () => Interlocked.Increment(ref responses), default);

        await UntilAsync("a second read", () => Task.FromResult(Volatile.Read(ref responses) > 1));
    }

    private Run[] ActiveOn(string member) => [.. Active.Where(run => run.Member == member)];

    private Task BalancedAsync(params string[] members) => UntilAsync(
        $"equal shares for {string.Join(", ", members)}",
        () => Task.FromResult(members.All(member => ActiveOn(member).Length == Count / members.Length)));

    /// <summary>The neighbours' campaigns for the seat must have ended too.</summary>
    private Task VacantAsync(string seat)
    {
        LeaderElection observer = Candidate(_coordinator, "c", election: seat);
        return UntilAsync($"no candidate for {seat}", async () =>
            await observer.GetLeaderAsync() is null && await _coordinator.CountCandidatesAsync(seat) is null or 0);
    }

    /// <param name="id">The member's name.</param>
    /// <param name="count">The number of partitions that it is configured for.</param>
    /// <param name="lease">The lease of its seat.</param>
    /// <param name="drain">What its work waits for after the cancellation.</param>
    /// <param name="names">Makes the group one of names.</param>
    private async Task<MemberProcess> StartAsync(
        string id, int count = Count, TimeSpan? lease = null, Task? drain = null, Func<IEnumerable<string>>? names = null)
    {
        _coordinator ??= await CoordinatorAsync();
        GroupOptions options = new()
        {
            Layout = names is null ? new(GroupKind.Partitions, count) : new(GroupKind.Names, GroupLayout.NamePartitions),
            SettleTime = TimeSpan.FromMilliseconds(100),
        };
        GroupWork work = new(RunAsync) { Names = names is null ? null : _ => Task.FromResult(names()) };
        return _members[id] = new MemberProcess(Election, id, CreateCandidate, options, work);

        LeaderElection CreateCandidate(string election, string name) => _coordinator.CreateCandidate(
            election, new() { CandidateId = name, LeaseDuration = lease ?? Lease, DrainTimeout = Deadline }, TimeProvider.System);

        async Task RunAsync(Partition partition, Leadership leadership)
        {
            Add(new Run(id, partition, leadership));
            await Task.Delay(Timeout.Infinite, leadership.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await (drain ?? Task.CompletedTask);
        }
    }

    private void Add(Run run)
    {
        lock (_runs)
        {
            // A member that has stalled since the start of this work may have been succeeded by now.
            if (run.Leadership.Remaining <= TimeSpan.Zero) return;
            if (_runs.FindLast(other => other.Partition.Name == run.Partition.Name)?.Leadership is { } previous)
            {
                FencingToken token = run.Leadership.Token;
                if (previous.Remaining > TimeSpan.Zero) _violations.Enqueue($"{token} started while {previous.Token} had time left");
                if (token.Number <= previous.Token.Number) _violations.Enqueue($"{token} followed {previous.Token}");
            }

            _runs.Add(run);
        }
    }

    private sealed record Run(string Member, Partition Partition, Leadership Leadership);
}
