using Microsoft.Extensions.Logging.Abstractions;
using Tenure.InMemory;
using Tenure.Records;

namespace Tenure.Tests.Records;

/// <summary>What a long wait for a record costs, on a stand-in that loses all notifications.</summary>
[Trait("Category", "Liveness")]
public sealed class RecordWaitTests
{
    [Fact]
    public async Task Periodic_reads_find_a_change_whose_notification_is_lost_and_keep_one_watch()
    {
        SilentRecord stored = new();
        LeaderElectionOptions options = new() { LeaseDuration = TimeSpan.FromMilliseconds(10) };
        ServiceRecord record = new(new("work", options, ElectionRuntime.Of(null), NullLogger.Instance), stored, default);
        Task changed = record.WaitForChangeAsync(null, default);
        await Eventually.IsTrueAsync("several reads", () => stored.Reads > 3);

        await record.TryWriteAsync(default, expected: null, default);

        await changed.WaitAsync(Eventually.Deadline);
        stored.Watches.ShouldHaveSingleItem().IsCancellationRequested.ShouldBeTrue();
    }

    private sealed class SilentRecord : IVersionedObject
    {
        private readonly InMemoryRecord _record = new("silent");

        public string Name => _record.Name;

        public int Reads { get; private set; }

        public List<CancellationToken> Watches { get; } = [];

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
        {
            Reads++;
            return _record.ReadAsync(cancellationToken);
        }

        public Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
            _record.TryWriteAsync(content, expected, cancellationToken);

        public Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
        {
            Watches.Add(cancellationToken);
            return Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        }
    }
}
