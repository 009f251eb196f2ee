using System.Collections.Concurrent;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>A stand-in for a store, which counts its reads and writes.</summary>
internal sealed class CountingStore
{
    private readonly ConcurrentDictionary<string, Record> _records = [];
    private int _reads;
    private int _writes;

    public int Reads => Volatile.Read(ref _reads);

    public int Writes => Volatile.Read(ref _writes);

    /// <summary>Writes fail for the records whose names have this text, so that a test can look at the moment before them.</summary>
    public string? HeldBack { get; set; }

    public IVersionedObject Open(string name) => _records.GetOrAdd(name, _ => new Record(name, this));

    private sealed class Record(string name, CountingStore store) : IVersionedObject
    {
        private readonly Lock _gate = new();
        private VersionedContent? _stored;

        public string Name => name;

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref store._reads);
            lock (_gate) return Task.FromResult(_stored);
        }

        public Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
        {
            if (store.HeldBack is { } held && name.Contains(held, StringComparison.Ordinal)) throw new IOException("held back");
            lock (_gate)
            {
                if (_stored?.Version != expected) return Task.FromResult<string?>(null);
                _stored = new VersionedContent(content.ToArray(), $"{Interlocked.Increment(ref store._writes)}");
                return Task.FromResult<string?>(_stored.Version);
            }
        }
    }
}
