using System.Net;
using System.Net.Sockets;

namespace Tenure.EndToEnd.Tests.Doctor;

/// <summary>A stand-in for a long distance: it passes connections on, and delays both directions.</summary>
internal sealed class SlowLink : IDisposable
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(75);

    private readonly PortLease _target = PortLease.Take();
    private readonly CancellationTokenSource _disposed = new();
    private readonly TcpListener _listener;

    /// <param name="url">Where the link listens. Its port must be free.</param>
    public SlowLink(string url)
    {
        _listener = new TcpListener(IPAddress.Loopback, new Uri(url).Port);
        _listener.Start();
        _ = AcceptAsync(_disposed.Token);
    }

    public string TargetUrl => $"http://127.0.0.1:{_target.Number}";

    /// <summary>Whether each connection carries only about 7 KB in a second.</summary>
    public bool IsNarrow { get; set; }

    public void Dispose()
    {
        _disposed.Cancel();
        _disposed.Dispose();
        _listener.Dispose();
        _target.Dispose();
    }

    private async Task AcceptAsync(CancellationToken cancellationToken)
    {
        while (true) _ = PassOnAsync(await _listener.AcceptTcpClientAsync(cancellationToken), cancellationToken);
    }

    /// <summary>Any failure closes both connections, which is all that the two ends need to know.</summary>
    private async Task PassOnAsync(TcpClient accepted, CancellationToken cancellationToken)
    {
        using TcpClient caller = accepted, target = new();
        await target.ConnectAsync(IPAddress.Loopback, _target.Number, cancellationToken);
        await Task.WhenAny(CopyAsync(caller.GetStream(), target.GetStream()), CopyAsync(target.GetStream(), caller.GetStream()));

        async Task CopyAsync(Stream from, Stream to)
        {
            byte[] buffer = new byte[64 << 10];
            while (await from.ReadAsync(buffer.AsMemory(0, IsNarrow ? 512 : buffer.Length), cancellationToken) is var length and > 0)
            {
                await Task.Delay(Delay, cancellationToken);
                await to.WriteAsync(buffer.AsMemory(0, length), cancellationToken);
            }
        }
    }
}
