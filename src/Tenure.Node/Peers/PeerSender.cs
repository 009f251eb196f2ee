using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure.Node.Peers;

/// <summary>
/// Sends frames to one peer. Urgent frames have a second connection, so that they wait neither in a queue nor in a socket's
/// buffer behind entries and snapshots (ADR 73). While there is no second connection, they use the first.
/// </summary>
internal sealed class PeerSender
{
    private readonly PeerContext _context;
    private readonly PeerDialer _main;
    private readonly ReachabilityLog _log;
    private readonly LinkProbe _probe;

    /// <summary>Guards the start and the stop of the second dialer.</summary>
    private readonly Lock _gate = new();
    private volatile PeerDialer? _urgent;
    private bool _isStopped;

    /// <param name="main">A dialer that has not been started. It alone reports what happens to the peer.</param>
    /// <param name="log">The log of that dialer.</param>
    public PeerSender(IReadOnlyList<PeerAddress> urls, PeerDialer main, ReachabilityLog log, PeerContext context)
    {
        (Urls, _main, _log, _context) = (urls, main, log, context);
        _probe = new LinkProbe(() => main.Alive, () => _urgent?.Alive, log, context);
        main.FellSilent += _probe.Start;
        main.Connected += DialUrgentOnce;
        main.Start();
    }

    public IReadOnlyList<PeerAddress> Urls { get; }

    /// <summary>Whether there is a connection now, and it is not silent.</summary>
    public bool IsConnected => _main.Alive is not null;

    /// <summary>Whether small packets reach the peer now, but large ones do not.</summary>
    public bool DropsLargePackets => _probe.HasFailed && _urgent?.Alive is not null;

    /// <summary>Whether urgent frames reach the peer, but writes do not. A read round then says nothing about a write.</summary>
    public bool PassesOnlyUrgentFrames => _urgent?.Alive is not null && (_probe.HasFailed || (!IsConnected && _log.IsUnreachable));

    /// <inheritdoc cref="PeerDialer.Failures"/>
    public long Failures => _main.Failures;

    public long SentBytes => _main.SentBytes + (_urgent?.SentBytes ?? 0);

    public void Send(PeerFrame frame) => (frame.IsUrgent && _urgent is { Alive: not null } urgent ? urgent : _main).Send(frame);

    public void Flush()
    {
        _urgent?.Flush();
        _main.Flush();
    }

    /// <inheritdoc cref="PeerDialer.Hint"/>
    public void Hint(PeerAddress announced)
    {
        _main.Hint(announced);
        _urgent?.Hint(announced);
    }

    public void Stop()
    {
        lock (_gate) _isStopped = true;
        _main.Stop();
        _urgent?.Stop();
    }

    private void DialUrgentOnce()
    {
        lock (_gate)
        {
            if (!_isStopped) _urgent ??= DialUrgent();
        }
    }

    private PeerDialer DialUrgent()
    {
        PeerContext quiet = _context with { Logger = NullLogger.Instance };
        var log = new ReachabilityLog(Urls[0].Id, () => "", quiet.Time, quiet.Logger);
        var connector = new PeerConnector(Urls, quiet, log, refused: () => Task.CompletedTask, removed: () => { });
        var dialer = new PeerDialer(Urls, connector, log, quiet);
        dialer.Start();
        return dialer;
    }
}
