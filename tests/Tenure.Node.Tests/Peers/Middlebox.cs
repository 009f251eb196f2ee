using System.Net;
using System.Net.Sockets;

namespace Tenure.Node.Tests.Peers;

/// <summary>
/// A stand-in for a firewall or a slow link: a relay that can stop each direction of a connection without closing it. It
/// has threads of its own, so that a busy thread pool does not look like a fault.
/// </summary>
internal sealed class Middlebox : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<Flow> _flows = [];
    private volatile bool _holdsNew;

    public Middlebox(IPEndPoint target)
    {
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        Run(() => Accept(target));
    }

    public int Port { get; }

    /// <summary>The pause after each 4 KiB.</summary>
    public TimeSpan Pause { get; set; }

    /// <summary>Whether new connections are accepted, but carry nothing.</summary>
    public bool HoldsNew
    {
        get => _holdsNew;
        set => _holdsNew = value;
    }

    /// <summary>As with a wrong MTU, a longer message never arrives, and nothing passes it on its connection.</summary>
    public int MaxMessageBytes { get; set; } = int.MaxValue;

    public Flow[] Flows
    {
        get
        {
            lock (_flows) return [.. _flows];
        }
    }

    /// <summary>New connections are refused from now on.</summary>
    public void StopListening() => _listener.Stop();

    public void Dispose()
    {
        StopListening();
        foreach (Flow flow in Flows) flow.Close();
    }

    private static void Run(Action work) => new Thread(() =>
    {
        try
        {
            work();
        }
        catch (Exception exception) when (exception is SocketException or InvalidOperationException)
        {
            // The test has closed the socket.
        }
    })
    { IsBackground = true }.Start();

    private void Accept(IPEndPoint target)
    {
        while (true)
        {
            var flow = new Flow(_listener.AcceptSocket(), new Socket(SocketType.Stream, ProtocolType.Tcp));
            (flow.Forward.IsHeld, flow.Backward.IsHeld) = (HoldsNew, HoldsNew);
            lock (_flows) _flows.Add(flow);
            flow.Acceptor.Connect(target);
            Run(() => Copy(flow.Dialer, flow.Acceptor, flow.Forward));
            Run(() => Copy(flow.Acceptor, flow.Dialer, flow.Backward));
        }
    }

    private void Copy(Socket from, Socket to, Direction direction)
    {
        byte[] buffer = new byte[4096];
        while (true)
        {
            int count = from.Receive(buffer, SocketFlags.None, out _);
            if (count > MaxMessageBytes) direction.IsHeld = true;
            direction.WaitWhileHeld();
            if (count <= 0) break;
            to.Send(buffer.AsSpan(0, count));
            direction.Bytes += count;
            // A pause of zero would yield the core, which takes milliseconds on a busy machine.
            if (count == buffer.Length && Pause > TimeSpan.Zero) Thread.Sleep(Pause);
        }

        to.Shutdown(SocketShutdown.Send);
    }

    internal sealed record Flow(Socket Dialer, Socket Acceptor)
    {
        public Direction Forward { get; } = new();

        public Direction Backward { get; } = new();

        public void Hold(bool forward, bool backward) => (Forward.IsHeld, Backward.IsHeld) = (forward, backward);

        public void Close()
        {
            Dialer.Dispose();
            Acceptor.Dispose();
            Hold(forward: false, backward: false);
        }
    }

    internal sealed class Direction
    {
        private readonly object _gate = new();

        public long Bytes { get; set; }

        public bool IsHeld
        {
            get;
            set
            {
                lock (_gate)
                {
                    field = value;
                    Monitor.PulseAll(_gate);
                }
            }
        }

        public void WaitWhileHeld()
        {
            lock (_gate)
            {
                while (IsHeld) Monitor.Wait(_gate);
            }
        }
    }
}
