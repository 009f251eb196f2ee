using System.Collections.Concurrent;
using Tenure.Contract;
using Tenure.InMemory;

namespace Tenure.Tests.Records;

/// <summary>The records of an election that is itself stored in records, on a stand-in that does not notify.</summary>
public sealed class StoreRecordTests : ElectionRecordContract
{
    private readonly StandInStore _store = new();

    protected override Task<ICoordinator> CoordinatorAsync() => Task.FromResult<ICoordinator>(_store);

    [Fact]
    public async Task A_record_does_not_replace_an_election_with_the_same_name()
    {
        await using Leadership leadership = await CampaignAsync(Namesake());
        IVersionedObject record = await OpenAsync("a");

        await Should.ThrowAsync<LeaderElectionException>(record.TryWriteAsync(default, expected: null, default));
        (await Should.ThrowAsync<LeaderElectionException>(record.ReadAsync(default)))
            .Message.ShouldContain("is not a record of Tenure");
    }

    [Fact]
    public async Task A_dot_in_a_key_does_not_lead_to_the_record_of_another_election()
    {
        await (await OpenAsync("a.record.b")).TryWriteAsync(default, expected: null, default);

        (await Namesake().OpenRecord("b").ReadAsync(default)).ShouldBeNull();
    }

    [Fact]
    public async Task A_request_is_tried_three_times()
    {
        IVersionedObject record = await OpenAsync("a");

        _store.Failures = 2;
        (await record.TryWriteAsync(default, expected: null, default)).ShouldNotBeNull();
        _store.Failures = 3;
        (await Should.ThrowAsync<LeaderElectionException>(record.ReadAsync(default))).IsTransient.ShouldBeTrue();
    }

    [Fact]
    public async Task A_write_whose_response_is_lost_is_recognized_but_not_an_equal_write_of_another()
    {
        IVersionedObject record = await OpenAsync("a");
        _store.LosesResponses = true;

        string? version = await record.TryWriteAsync("equal"u8.ToArray(), expected: null, default);

        (await record.ReadAsync(default))!.Version.ShouldBe(version);
        (await record.TryWriteAsync("equal"u8.ToArray(), expected: null, default)).ShouldBeNull();
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_wait_outlasts_an_outage()
    {
        IVersionedObject record = await OpenAsync("a");
        _store.Failures = 4;
        Task changed = record.WaitForChangeAsync(null, default);
        await Eventually.IsTrueAsync("the outage is over", () => _store.Failures < 0);
        changed.IsCompleted.ShouldBeFalse();

        await record.TryWriteAsync(default, expected: null, default);

        await changed.WaitAsync(Deadline);
    }

    private LeaderElection Namesake() => Candidate(_store, "a", election: $"{Election}.record.a");

    private sealed class StandInStore : ICoordinator
    {
        private readonly ConcurrentDictionary<string, InMemoryRecord> _records = [];
        private int _failures;

        /// <summary>How many of the next requests fail.</summary>
        public int Failures { get => Volatile.Read(ref _failures); set => Volatile.Write(ref _failures, value); }

        /// <summary>Whether a write fails after it has landed.</summary>
        public bool LosesResponses { get; set; }

        public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time) =>
            RecordElection.Create(
                election,
                name => new Adapter(this, _records.GetOrAdd(name, _ => new InMemoryRecord(name))),
                new RecordElectionOptions { PollInterval = TimeSpan.FromMilliseconds(20) },
                options,
                time);

        public Task DeposeAsync(string election) => throw new NotSupportedException();

        public Task<int?> CountCandidatesAsync(string election) => Task.FromResult<int?>(null);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private sealed class Adapter(StandInStore store, InMemoryRecord record) : IVersionedObject
        {
            public string Name => record.Name;

            private InMemoryRecord Reached =>
                Interlocked.Decrement(ref store._failures) >= 0 ? throw new IOException("unreachable") : record;

            public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) =>
                Reached.ReadAsync(cancellationToken);

            public async Task<string?> TryWriteAsync(
                ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
            {
                string? version = await Reached.TryWriteAsync(content, expected, cancellationToken);
                return version is not null && store.LosesResponses ? throw new IOException("no response") : version;
            }
        }
    }
}
