namespace Tenure.Takeover;

/// <summary>
/// Runs beside one campaign of a candidate with <see cref="LeaderElectionOptions.FastTakeover"/>. As a standby, it follows the
/// leaders' consent, and passes it to an <see cref="Evictor"/>. After the victory, it publishes this process's consent. No failure
/// here ends the campaign.
/// </summary>
internal sealed class FastTakeover(LeaderElection election, PeerList peers)
{
    /// <summary>A slow record delays the work by at most this time. The consent then follows in the background.</summary>
    private static readonly TimeSpan ConsentTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Most campaigns for a tick have won by then, and need no watch of the record.</summary>
    private static readonly TimeSpan QuickVictory = TimeSpan.FromMilliseconds(100);

    private readonly ElectionRuntime _runtime = election.Runtime;
    private readonly Evictor _evictor = new(election, peers);

    /// <summary>The standby's last read, which saves the leader one.</summary>
    private Task<Versioned<BeaconRecord?>>? _lastRead;

    private volatile bool _hasWon;

    /// <param name="campaign">Waits for the leadership.</param>
    /// <param name="cancellationToken">Ends the campaign. A victory still counts, so it does not end the wait for the consent.</param>
    public async ValueTask<Leadership> CampaignAsync(
        Func<CancellationToken, ValueTask<Leadership>> campaign, CancellationToken cancellationToken)
    {
        BeaconAddress? own = peers.Listen();
        peers.Join();
        CancellationTokenSource over = new();
        Start(TakeoverPart.Standby, alive => FollowAsync(own, alive), settled: null, over.Token);
        Start(TakeoverPart.Standby, _evictor.WatchLeaseIdAsync, settled: null, over.Token);
        try
        {
            Leadership leadership = await campaign(cancellationToken);
            _hasWon = true;

            // The work may crash in its first line. By then, the consent must be stored, and the peers must be connected.
            TaskCompletionSource published = new();
            Start(TakeoverPart.Consent, alive => PublishAsync(leadership, alive), () => published.TrySetResult(), leadership.Lost);
            TimeSpan timeout = own is null ? TimeSpan.Zero : ConsentTimeout.AtMost(election.Options.LeaseDuration / 2);
            await Task.WhenAll(published.Task, peers.Introduced)
                .WaitAsync(timeout, _runtime.Peers.Runtime.Time, leadership.Lost).SuppressThrowing();
            return leadership;
        }
        finally
        {
            _ = _runtime.CancelWorkAsync(over);
        }
    }

    private void Start(TakeoverPart part, Func<CancellationToken, Task> work, Action? settled, CancellationToken over) =>
        _ = _runtime.Run(() => peers.Monitor.SuperviseAsync(election, part, work, settled, over));

    private async Task PublishAsync(Leadership leadership, CancellationToken cancellationToken)
    {
        BeaconAddress? beacon;
        while ((beacon = peers.Listen()) is null) await _runtime.DelayAsync(Backoff.DefaultMaxPause, cancellationToken);
        BeaconRecord own = new(new LeaderInfo(leadership.Token.Holder, leadership.Token.Number), beacon);
        BeaconDocument document = new(election);
        Task<Versioned<BeaconRecord?>>? read = Interlocked.Exchange(ref _lastRead, null);
        if (read is not null) await read.SuppressThrowing();

        // A leader that was paused before the read must not replace its successor's beacon.
        bool isWritten = read is { IsCompletedSuccessfully: true } && leadership.Remaining > TimeSpan.Zero
            && await document.TryWriteAsync(own, (await read).Version, cancellationToken) is not null;
        if (!isWritten) await document.UpdateAsync(_ => leadership.Remaining > TimeSpan.Zero ? own : null, cancellationToken);
        peers.Monitor.Succeeded(TakeoverPart.Consent);
        peers.Monitor.Succeeded(TakeoverPart.Standby);
    }

    /// <summary>Watches the leadership that the record names, until the record names another one.</summary>
    private async Task FollowAsync(BeaconAddress? own, CancellationToken cancellationToken)
    {
        BeaconDocument document = new(election);
        bool isShortLived = election.Context.IsShortLived;
        Task mayWatch = _runtime.Peers.Runtime.DelayAsync(isShortLived ? QuickVictory : TimeSpan.Zero, cancellationToken);
        CancellationTokenSource replaced = new();
        try
        {
            Versioned<BeaconRecord?> found = await (_lastRead = document.ReadAsync(cancellationToken));
            peers.Monitor.Succeeded(TakeoverPart.Standby);
            while (!_hasWon)
            {
                // A store that has lost the record says nothing about the leader. Nor does this process's last tick.
                if (found.State is { } consent && !(isShortLived && consent.Beacon == own))
                {
                    _ = _runtime.CancelWorkAsync(replaced);
                    replaced = new();
                    Start(TakeoverPart.Standby, alive => _evictor.WatchAsync(consent, alive), settled: null, replaced.Token);
                }

                await mayWatch.SuppressThrowing();
                if (_hasWon) return;
                found = await document.ReadNextAsync(found.Version, responded: null, cancellationToken);
                _lastRead = Task.FromResult(found);
            }
        }
        finally
        {
            _ = _runtime.CancelWorkAsync(replaced);
        }
    }
}
