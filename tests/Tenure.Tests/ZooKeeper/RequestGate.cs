using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Tenure.ZooKeeper.Client;

namespace Tenure.Tests.ZooKeeper;

/// <summary>A way to a ZooKeeper server on which a test does something just before the server learns of a request.</summary>
/// <param name="server">The server's port.</param>
/// <param name="before">Returns when the request may pass. It learns of those that look for a znode and leave a watch.</param>
internal sealed class RequestGate(int server, Func<string, Task> before) : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _over = new();
    private int _passed;

    /// <summary>How many of the requests that <c>before</c> learns of have been sent on.</summary>
    public int Passed => Volatile.Read(ref _passed);

    /// <summary>Whether <c>before</c> is also called for each transaction, with an empty path.</summary>
    public bool HoldsTransactions { get; init; }

    /// <summary>Whether <c>before</c> is also called for the reads of a znode that set no watch.</summary>
    public bool HoldsPlainReads { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Opens it, and says how it is reached.</summary>
    public string Open()
    {
        _listener.Start();
        _ = AcceptAsync();
        return $"127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}";
    }

    public void Dispose()
    {
        _over.Cancel();
        _listener.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (!_over.IsCancellationRequested) _ = PassAsync(await _listener.AcceptTcpClientAsync(_over.Token));
    }

    private async Task PassAsync(TcpClient client)
    {
        using TcpClient _ = client, there = new() { NoDelay = true };
        await there.ConnectAsync(IPAddress.Loopback, server, _over.Token);
        Task answers = there.GetStream().CopyToAsync(client.GetStream(), _over.Token);
        await Task.WhenAny(answers, PassRequestsAsync(client.GetStream(), there.GetStream()));
    }

    private async Task PassRequestsAsync(NetworkStream from, NetworkStream to)
    {
        byte[] prefix = new byte[sizeof(int)];
        for (bool isGreeting = true; ; isGreeting = false)
        {
            await from.ReadExactlyAsync(prefix, _over.Token);
            byte[] frame = new byte[BinaryPrimitives.ReadInt32BigEndian(prefix)];
            await from.ReadExactlyAsync(frame, _over.Token);
            string? watched = isGreeting ? null : WatchedPath(frame);
            if (watched is not null) await before(watched);
            await to.WriteAsync((byte[])[.. prefix, .. frame], _over.Token);
            if (watched is not null) Interlocked.Increment(ref _passed);
        }
    }

    private string? WatchedPath(byte[] frame)
    {
        JuteReader request = new(frame);
        request.Int();
        ZooKeeperOperation operation = (ZooKeeperOperation)request.Int();
        if (operation == ZooKeeperOperation.Multi && HoldsTransactions) return "";
        bool setsWatch = frame[^1] != 0;
        return operation == ZooKeeperOperation.Exists && (setsWatch || HoldsPlainReads) ? request.Text() : null;
    }
}
