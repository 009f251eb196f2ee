using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.InMemory;

namespace Tenure.Tests.Hosting;

/// <summary>Hosts of the election "work" on a stand-in for a store, which can fail for some of them.</summary>
public abstract class Replicas : IAsyncLifetime
{
    private readonly ConcurrentDictionary<string, InMemoryRecord> _records = [];
    private readonly List<IHost> _hosts = [];

    protected LineLog Log { get; } = new();

    /// <summary>Gets a host's name and a record's, and returns the error of its requests, if any.</summary>
    protected Func<string, string, Exception?> Failure { get; set; } = (_, _) => null;

    /// <summary>Gets a record's name, and returns whether its writes fail while its reads succeed.</summary>
    protected Func<string, bool> IsReadOnly { get; set; } = _ => false;

    protected TimeSpan Lease { get; set; } = Eventually.Deadline;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        Failure = (_, _) => null;
        IsReadOnly = _ => false;
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        Log.Dispose();
    }

    protected static Task LeadsAsync(IHost host) => Eventually.IsTrueAsync("the host leads", () => host.Get<ILeaderStatus>().IsLeader);

    protected static async Task<string?> ReserveStateAsync(IHost host) =>
        (await host.Services.Election("work").Reserves.Document.ReadAsync(default)).State;

    protected static void Work(LeaderElectionBuilder election) => election.RunWhileLeader(TestHost.IdleAsync);

    protected async Task<IHost> StartAsync(string name, Action<LeaderElectionBuilder>? add = null)
    {
        IHost host = await TestHost.StartAsync(election =>
        {
            election.Services.AddLogging(logging => logging.AddProvider(Log));
            election.Configure(options =>
                (options.CandidateId, options.LeaseDuration, options.RenewInterval) = (name, Lease, TimeSpan.FromMilliseconds(200)));
            election.UseRecords(
                (_, key) => new StandIn(_records.GetOrAdd(key, _ => new(key)), () => Failure(name, key), () => IsReadOnly(key)),
                records => records.PollInterval = TimeSpan.FromMilliseconds(100));
            add?.Invoke(election);
        });
        _hosts.Add(host);
        return host;
    }

    private sealed class StandIn(InMemoryRecord record, Func<Exception?> failure, Func<bool> isReadOnly) : IVersionedObject
    {
        public string Name => record.Name;

        private InMemoryRecord Reached => failure() is { } error ? throw error : record;

        public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) => Reached.ReadAsync(cancellationToken);

        public Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
            isReadOnly() ? throw new IOException("read only") : Reached.TryWriteAsync(content, expected, cancellationToken);

        public bool IsTransient(Exception exception) => exception is not UnauthorizedAccessException;
    }
}
