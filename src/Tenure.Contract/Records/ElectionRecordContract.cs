using Tenure.Jobs;

namespace Tenure.Contract;

/// <summary>
/// The contract of <see cref="ILeaderElection.OpenRecord"/>. Inherit it if your backend offers records. The names that
/// <see cref="RecordContract.TryDeleteAsync"/> gets are keys of the election <see cref="ElectionTestBase.Election"/>.
/// </summary>
public abstract class ElectionRecordContract : RecordContract
{
    /// <summary>The shortest lease that Consul allows by default, and so the shortest that suits every service.</summary>
    private static readonly TimeSpan ShortLease = TimeSpan.FromSeconds(10);

    private readonly List<LeaderElection> _clients = [];
    private int _opened;

    /// <summary>An election's records can always be awaited: if the service does not notify, they are polled.</summary>
    protected override bool NotifiesOfChanges => true;

    /// <summary>
    /// Whether the service also notifies of a deletion with its own tools; by default false. A database does not, so a
    /// wait finds the deletion only with a later read.
    /// </summary>
    protected virtual bool NotifiesOfDeletions => false;

    /// <summary>A wait reads once in each lease. That must not hide a missing notification.</summary>
    protected override TimeSpan Lease => Deadline * 2;

    private protected override string Prefix => "";

    private protected override int MaxNameLength => 128;

    private protected override int LargestContent => MaxContentLength;

    /// <summary>Returns the service. Tests may share it.</summary>
    protected abstract Task<ICoordinator> CoordinatorAsync();

    /// <summary>Opens the record through three candidates in turn.</summary>
    protected override async Task<IVersionedObject> OpenAsync(string name) =>
        (await ClientAsync(_opened++ % 3)).OpenRecord(name);

    [SkippableFact]
    public async Task Records_and_their_election_do_not_disturb_each_other()
    {
        LeaderElection first = await ClientAsync(0), second = await ClientAsync(1), third = await ClientAsync(2);
        // This key looks like the name of an etcd lease.
        IVersionedObject record = third.OpenRecord("694d7a3b2c1e0f05");
        string version = await WriteAsync(record, "before", expected: null);
        (await first.GetLeaderAsync()).ShouldBeNull();

        Leadership former = await CampaignAsync(first);
        version = await WriteAsync(record, "during", version);
        (await first.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", former.Token.Number));
        await former.ResignAsync();
        await using Leadership next = await CampaignAsync(second);

        next.Token.ShouldBeGreaterThan(former.Token);
        await ShouldHaveAsync(record, "during", version);
    }

    [SkippableFact]
    public async Task Each_election_has_its_own_records()
    {
        ICoordinator coordinator = await CoordinatorAsync();
        (string Ending, string Key)[] names = [("", "b"), ("", "a.b"), (".a", "b"), ("", "a-b"), ("-a", "b")];

        foreach ((string ending, string key) in names)
            await WriteAsync(Candidate(coordinator, "a", election: Election + ending).OpenRecord(key), key, null);
    }

    [SkippableFact]
    public async Task Jobs_of_any_name_keep_their_records_and_tokens_from_one_candidate_to_the_next()
    {
        LeaderElection set = await ClientAsync(0);
        Skip.IfNot(set.HasSiblings, "The candidate was created with a backend for one election.");
        string unicode = new('語', 200);
        string[] tenants = ["Acme GmbH", "Acme-GmbH", unicode + "a", unicode + "b"];

        await Task.WhenAll(tenants.Select(async tenant =>
        {
            string? version = null;
            long lastToken = 0;
            for (int tick = 0; tick < 2; tick++)
            {
                using LeaderElection job = set.OpenJob($"{Election}:{tenant}");
                await using Leadership leadership = await CampaignAsync(job);
                leadership.Token.Number.ShouldBeGreaterThan(lastToken);
                lastToken = leadership.Token.Number;
                version = await WriteAsync(job.OpenRecord("schedule"), tenant, version);
            }
        }));

        (await set.OpenRecord("schedule").ReadAsync(default)).ShouldBeNull();
    }

    [SkippableFact]
    public async Task Content_above_the_limit_is_refused()
    {
        IVersionedObject record = await OpenAsync(Name);

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(
            record.TryWriteAsync(new byte[MaxContentLength + 1], expected: null, default));

        refused.IsTransient.ShouldBeFalse();
        refused.Message.ShouldContain($"{MaxContentLength}");
        (await record.ReadAsync(default)).ShouldBeNull();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_wait_ends_after_an_earlier_change_and_after_a_deletion()
    {
        TimeSpan lease = NotifiesOfDeletions ? Lease : ShortLease;
        IVersionedObject record = Candidate(await CoordinatorAsync(), "a", lease).OpenRecord(Name);
        string version = await WriteAsync(record, "first", expected: null);
        await record.WaitForChangeAsync(null, default).WaitAsync(Deadline);
        await record.WaitForChangeAsync("an invented version", default).WaitAsync(Deadline);

        Task deleted = record.WaitForChangeAsync(version, default);
        await record.ReadAsync(default);

        deleted.IsCompleted.ShouldBeFalse();
        if (await TryDeleteAsync(Name)) await deleted.WaitAsync(Deadline);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_record_fails_when_its_candidate_is_disposed_of()
    {
        LeaderElection candidate = await ClientAsync(0);
        IVersionedObject record = candidate.OpenRecord(Name);
        Task waiting = record.WaitForChangeAsync(null, default);
        await record.ReadAsync(default);

        candidate.Dispose();

        Task[] calls = [waiting, record.ReadAsync(default), record.TryWriteAsync(default, expected: null, default)];
        foreach (Task call in calls)
            (await Should.ThrowAsync<LeaderElectionException>(call.WaitAsync(Deadline))).IsTransient.ShouldBeFalse();
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_caller_may_block_on_every_method_under_a_synchronization_context()
    {
        IVersionedObject record = await OpenAsync(Name);

        Task changed = UnavailableContext.CallAsync(() => record.WaitForChangeAsync(null, default));
        await UnavailableContext.CallAsync(() => record.ReadAsync(default));
        await UnavailableContext.CallAsync(() => record.TryWriteAsync(Bytes("first"), expected: null, default));
        await changed;
    }

    private async Task<LeaderElection> ClientAsync(int index)
    {
        ICoordinator coordinator = await CoordinatorAsync();
        while (_clients.Count < 3) _clients.Add(Candidate(coordinator, $"{"abc"[_clients.Count]}"));
        return _clients[index];
    }
}
