using Tenure.Cli;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Lab.Bench;

/// <summary>The watches that are open during a load. They are spread over the keys and over the members, and count their events.</summary>
internal sealed class Watchers : IAsyncDisposable
{
    private static readonly TimeSpan Quiet = TimeSpan.FromMilliseconds(200);

    private readonly List<NetworkChannel> _channels = [];
    private readonly List<Task> _readers = [];
    private long _events;

    public async Task StartAsync(BenchCluster cluster, int count, int keys, CancellationToken cancellationToken)
    {
        if (count == 0) return;
        _channels.AddRange((await cluster.ViewAsync(cancellationToken)).Members
            .Select(member => cluster.Open(new Uri(member.Response.Url))));
        for (int i = 0; i < count; i++)
        {
            IEtcdWatch watch = _channels[i % _channels.Count].Watch(new WatchCreateRequest { Key = cluster.Key(i % keys) });
            await ReadAsync(watch, cancellationToken);
            _readers.Add(CountAsync(watch));
        }
    }

    /// <summary>Returns the next message of a watch.</summary>
    /// <exception cref="CommandFailedException">There is none in time, or the watch has ended.</exception>
    public static async Task<WatchResponse> ReadAsync(IEtcdWatch watch, CancellationToken cancellationToken)
    {
        try
        {
            return Running(await watch.ReadAsync(cancellationToken).WaitAsync(BenchCluster.Timeout, cancellationToken));
        }
        catch (TimeoutException)
        {
            throw new CommandFailedException($"a watch got no response within {BenchCluster.Timeout.TotalSeconds} s");
        }
    }

    /// <summary>Returns the number of events since the last call. It waits for a backlog, which would disturb the next run.</summary>
    public async Task<long> DrainAsync(CancellationToken cancellationToken)
    {
        for (long seen = -1; _readers.Count > 0 && seen != Interlocked.Read(ref _events);)
        {
            seen = Interlocked.Read(ref _events);
            await Task.Delay(Quiet, cancellationToken);
        }

        if (_readers.Find(reader => reader.IsFaulted) is { } failed) await failed;
        return Interlocked.Exchange(ref _events, 0);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (NetworkChannel channel in _channels) channel.Dispose();
        await Task.WhenAll(_readers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static WatchResponse Running(WatchResponse? response) => response is { Canceled: false }
        ? response
        : throw new CommandFailedException($"the cluster ended a watch: {response?.CancelReason}");

    private async Task CountAsync(IEtcdWatch watch)
    {
        while (true) Interlocked.Add(ref _events, Running(await watch.ReadAsync(CancellationToken.None)).Events.Count);
    }
}
