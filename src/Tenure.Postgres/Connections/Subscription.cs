using Microsoft.Extensions.Logging;

namespace Tenure.Postgres;

/// <summary>The notifications of one channel for one candidate or observer. Only one caller may wait at a time.</summary>
/// <param name="onListeningImpossible">Called if a pooler prevents listening.</param>
internal sealed class Subscription(string channel, TimeProvider time, ILogger logger, Action onListeningImpossible) : IDisposable
{
    private readonly Mailbox<string> _payloads = new(capacity: 16);

    public event Action? Disposed;

    public bool IsDisposed { get; private set; }

    public string Channel => channel;

    public ILogger Logger => logger;

    public void OnListeningImpossible() => onListeningImpossible();

    /// <summary>Also wakes a caller that still waits.</summary>
    public void Dispose()
    {
        IsDisposed = true;
        Disposed?.Invoke();
        Post(payload: null);
    }

    /// <param name="payload">Null if the row may have changed while nobody listened.</param>
    public void Post(string? payload) => _payloads.Post(payload);

    /// <summary>Returns the payload of the next notification, or null if it is time to read the row.</summary>
    public Task<string?> ReceiveAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        _payloads.ReceiveAsync(timeout, time, cancellationToken);
}
