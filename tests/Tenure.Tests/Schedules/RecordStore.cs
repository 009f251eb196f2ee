using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tenure.InMemory;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Schedules;

/// <summary>A stand-in for a store of records, which notes each request and can hold writes back.</summary>
internal sealed class RecordStore : IDisposable
{
    private readonly ConcurrentDictionary<string, InMemoryRecord> _records = [];
    private readonly ConcurrentBag<LeaderElection> _opened = [];

    /// <summary>The size is null for a read.</summary>
    public ConcurrentQueue<(string Record, int? Size)> Requests { get; } = [];

    public Func<string, Task> BeforeWrite { get; set; } = _ => Task.CompletedTask;

    /// <summary>Gets a function that carries out the write, and returns the response.</summary>
    public Func<Func<Task<string?>>, Task<string?>> Respond { get; set; } = write => write();

    public LeaderElection Open(string name, ILoggerFactory? loggers = null)
    {
        LeaderElection election = RecordElection.Create(
            name,
            key => new Record(this, key.ToString()),
            options: new() { LeaseDuration = TimeSpan.FromMinutes(2) },
            loggerFactory: loggers);
        _opened.Add(election);
        return election;
    }

    /// <summary>Stores a job as a replica would that has stopped since.</summary>
    public async Task<ScheduledJob> AddJobAsync(string name, string? set = null)
    {
        SchedulePlan plan = new ScheduleOptions { Expression = "@daily" }.ToPlan() with { Set = set };
        await new ScheduleDocument(Open(name)).UpdateAsync(_ => JobScheduler.Initial(plan, null, now: 0), default);
        return new ScheduledJob(Open(name));
    }

    public void Dispose()
    {
        foreach (LeaderElection election in _opened) election.Dispose();
    }

    private sealed class Record(RecordStore store, string name) : IVersionedObject, IListableStore
    {
        private readonly InMemoryRecord _inner = store._records.GetOrAdd(name, key => new InMemoryRecord(key));

        public string Name => name;

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
        {
            store.Requests.Enqueue((name, null));
            return _inner.ReadAsync(cancellationToken);
        }

        public async Task<string?> TryWriteAsync(
            ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
        {
            store.Requests.Enqueue((name, content.Length));
            await store.BeforeWrite(name);
            return await store.Respond(() => _inner.TryWriteAsync(content, expected, cancellationToken));
        }

        public async Task<IReadOnlyList<string?>> ListNamesAsync(string ending, CancellationToken cancellationToken)
        {
            List<string> names = [];
            foreach ((string key, InMemoryRecord record) in store._records)
            {
                if (await record.ReadAsync(cancellationToken) is not null) names.Add(key);
            }

            return names;
        }

        public Task WaitForChangeAsync(string? version, CancellationToken cancellationToken) =>
            _inner.WaitForChangeAsync(version, cancellationToken);
    }
}
