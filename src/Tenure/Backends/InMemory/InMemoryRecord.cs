using Tenure.Records;

namespace Tenure.InMemory;

/// <summary>A record in memory. It is never deleted, so its versions simply count.</summary>
internal sealed class InMemoryRecord(string key, InMemoryElections? service = null) : IListableRecord
{
    private readonly Lock _gate = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private VersionedContent? _stored;
    private long _writes;

    public string Name => $"the in-memory record {key}";

    public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
    {
        lock (_gate) return Task.FromResult(_stored);
    }

    public Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_stored?.Version != expected) return Task.FromResult<string?>(null);
            _stored = new VersionedContent(content.ToArray(), RecordVersion.Of(++_writes));
            _changed.SetResult();
            _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return Task.FromResult<string?>(_stored.Version);
        }
    }

    public Task<IReadOnlyList<string?>> ListElectionsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string?>>([.. service?.Names ?? []]);

    public Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
    {
        lock (_gate)
            return _stored?.Version == version ? _changed.Task.WaitAsync(cancellationToken) : Task.CompletedTask;
    }
}
