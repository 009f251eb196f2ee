using System.Collections.Concurrent;
using Google.Protobuf;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Failures;

/// <summary>
/// Puts one new key after the other, whatever happens to the cluster, and remembers which puts were acknowledged. A put
/// that fails goes to the next member; it may have been carried out all the same, which is no loss.
/// </summary>
internal sealed class Writer : IAsyncDisposable
{
    /// <summary>These follow the awaited puts without a pause, so that the test's next fault hits one.</summary>
    private const int ExtraPuts = 100;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The pace after a failure, and while the test waits for something else.</summary>
    private static readonly TimeSpan SlowPace = TimeSpan.FromMilliseconds(25);

    private readonly EtcdCompatibleCluster _cluster;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<string> _acknowledged = new();
    private readonly Task _writing;
    private volatile int _awaited;

    public Writer(EtcdCompatibleCluster cluster)
    {
        _cluster = cluster;
        _writing = Task.Run(WriteAsync);
    }

    /// <summary>Waits until so many more puts are acknowledged.</summary>
    public async Task MakesProgressAsync(int puts = 20)
    {
        int target = _awaited = _acknowledged.Count + puts;
        try
        {
            await Eventually.IsTrueAsync($"{puts} more puts are acknowledged", () => _acknowledged.Count >= target);
        }
        catch (TimeoutException exception)
        {
            IEnumerable<string> words = _cluster.Members.SelectMany(
                member => member.Process.Errors.Lines.TakeLast(12).Prepend($"{member.Name} said:"));
            throw new TimeoutException($"{exception.Message}\n{string.Join('\n', words)}", exception);
        }
    }

    /// <summary>Stops writing, and checks that every member has everything that was acknowledged.</summary>
    public async Task LostNothingAsync()
    {
        await DisposeAsync();
        await _cluster.UntilHealthyAsync();
        foreach (ClusterMember member in _cluster.Members)
            _acknowledged.Except(await KeysAsync(member)).ShouldBeEmpty($"{member.Name} lost acknowledged puts");
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _writing;
    }

    private async Task WriteAsync()
    {
        using PeriodicTimer pace = new(SlowPace);
        for (int i = 0, target = 0; !_stop.IsCancellationRequested; i++)
        {
            string key = $"key {i:00000000}";
            bool isAcknowledged = await TryPutAsync(_cluster.Members[target % _cluster.Members.Count], key);
            if (isAcknowledged)
                _acknowledged.Enqueue(key);
            else
                target++;

            bool isNeeded = TestRun.IsLong || _acknowledged.Count < _awaited + ExtraPuts;
            if (!isAcknowledged || !isNeeded) await pace.WaitForNextTickAsync();
        }
    }

    private async Task<bool> TryPutAsync(ClusterMember member, string key)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        timeout.CancelAfter(WaitTimeout);
        try
        {
            byte[] put = new PutRequest { Key = ByteString.CopyFromUtf8(key) }.ToByteArray();
            return (await member.Grpc.CallAsync(EtcdMethods.Put, put, timeout.Token)).IsOk;
        }
        catch (Exception exception) when (Eventually.IsNoResponse(exception))
        {
            return false;
        }
    }

    private static async Task<HashSet<string>> KeysAsync(ClusterMember member)
    {
        ByteString zero = ByteString.CopyFrom(0);
        byte[] everything = new RangeRequest { Key = zero, RangeEnd = zero, KeysOnly = true }.ToByteArray();
        GrpcResponse answer = await member.Grpc.CallAsync(EtcdMethods.Range, everything);
        answer.IsOk.ShouldBeTrue(answer.Error);
        return [.. RangeResponse.Parser.ParseFrom(answer.Message).Kvs.Select(pair => pair.Key.ToStringUtf8())];
    }
}
