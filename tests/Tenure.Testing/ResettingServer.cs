using System.Diagnostics.Tracing;
using System.Net;
using System.Net.Sockets;

namespace Tenure.Testing;

/// <summary>
/// A stand-in for a server that is dying. It resets each connection of this process at the moment when connecting has
/// succeeded. <c>HttpClient</c> then throws a <see cref="SocketException"/> that it does not wrap.
/// </summary>
public sealed class ResettingServer : EventListener
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Lock _gate = new();
    private bool _isListening;

    public ResettingServer()
    {
        _listener.Start();
        _isListening = true;
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    public override void Dispose()
    {
        base.Dispose();
        lock (_gate) _isListening = false;
        _listener.Dispose();
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Net.Sockets") EnableEvents(eventSource, EventLevel.Informational);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData.EventName != "ConnectStop") return;
        lock (_gate)
        {
            while (_isListening && _listener.Pending()) _listener.AcceptSocket().Close(timeout: 0);
        }
    }
}
