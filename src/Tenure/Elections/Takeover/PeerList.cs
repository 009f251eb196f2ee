using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Tenure.Takeover;

/// <summary>
/// Keeps this process in the <see cref="PeerDocument"/> of a candidate, and watches the other processes there, whether or not
/// they lead. So the evidence of a crash does not depend on a campaign. The candidate's jobs, seats and steps share it.
/// </summary>
internal sealed class PeerList
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Peers on a polled backend find a new entry within a second by default.</summary>
    private static readonly TimeSpan IntroductionTimeout = TimeSpan.FromSeconds(1.5);

    private static readonly TimeSpan IntroductionPoll = TimeSpan.FromMilliseconds(10);

    private readonly LeaderElection _owner;
    private readonly ElectionRuntime _runtime;
    private readonly PeerTable _table;
    private readonly TaskCompletionSource _introduced = new();
    private int _isStarted;
    private Task? _introduction;

    public PeerList(LeaderElection owner)
    {
        _owner = owner;
        _runtime = owner.Runtime.Peers.Runtime;
        _table = new PeerTable(owner.Runtime.Peers, owner.Options.LeaseDuration);
        Monitor = new TakeoverMonitor(owner, _table);
    }

    public TakeoverMonitor Monitor { get; }

    public IEnumerable<PeerWatch> Watches => _table.Peers.Select(peer => peer.Watch);

    /// <summary>Completes when the peers have connected to this process, or are no longer waited for.</summary>
    public Task Introduced => _introduced.Task;

    /// <summary>The first call starts the work, which lasts until the owner is disposed of.</summary>
    public void Join()
    {
        if (Interlocked.Exchange(ref _isStarted, 1) == 1) return;
        _owner.Health.SetMonitor(Monitor);
        _owner.ScheduleWarmUp();
        _ = _runtime.Run(async () =>
        {
            using PeerTable table = _table;
            await Monitor.SuperviseAsync(_owner, TakeoverPart.List, FollowAsync, () => _introduced.TrySetResult(), _owner.Disposed);
        });
    }

    /// <summary>Returns this process's beacon, or reports why it has none.</summary>
    public BeaconAddress? Listen()
    {
        try
        {
            BeaconAddress beacon = _runtime.Beacons.Listen(_owner.Options.FastTakeoverEndpoint);
            Monitor.Succeeded(TakeoverPart.Port);
            return beacon;
        }
        catch (Exception exception) when (exception is SocketException or NetworkInformationException)
        {
            string port = _owner.Options.FastTakeoverEndpoint?.ToString() ?? "a free port";
            Monitor.Failed(_owner, TakeoverPart.Port, $"cannot listen on {port}: {exception.Message}");
            return null;
        }
    }

    /// <summary>Waits for the task, unless a peer with the leader's name has crashed. That is only a reason to campaign.</summary>
    public async Task WaitUnlessCrashedAsync(Task wait, LeaderInfo leader)
    {
        string name = PeerEntry.NameOf(leader.CandidateId);
        while (!wait.IsCompleted)
        {
            PeerStatus[] namesakes = [.. _table.Peers.Where(peer => peer.Entry.Name == name).Select(peer => peer.Watch.Status)];
            if (namesakes.Any(status => status.State == PeerState.Crashed && status.Age < _owner.Options.LeaseDuration)) return;
            await Task.WhenAny([wait, .. namesakes.Select(status => status.Replaced)]);
        }

        await wait;
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        PeerDocument document = new(_owner);
        Backoff backoff = new(_runtime);
        Versioned<PeerEntry[]> seen = await document.ReadAsync(cancellationToken);
        while (true)
        {
            if (Correct(seen.State) is { } corrected)
            {
                Versioned<PeerEntry[]>? written = await document.TryWriteAsync(corrected, seen.Version, cancellationToken);
                if (written is null) await backoff.PauseAsync(cancellationToken);
                seen = written ?? await document.ReadAsync(cancellationToken);
                continue;
            }

            BeaconAddress? own = Listen();
            bool isListed = seen.State.Any(entry => entry.Beacon == own);
            if (isListed || seen.State.Length < PeerDocument.MaxEntries) Monitor.Succeeded(TakeoverPart.List);
            else Monitor.Failed(_owner, TakeoverPart.List, $"the record '{PeerDocument.Key}' is full with {seen.State.Length} replicas");
            _introduction ??= IntroduceAsync(isListed ? own : null);
            seen = await ReadNextAsync(document, seen, cancellationToken);
        }
    }

    /// <summary>Returns the next version, or the same one as soon as it needs a correction.</summary>
    private async Task<Versioned<PeerEntry[]>> ReadNextAsync(
        PeerDocument document, Versioned<PeerEntry[]> seen, CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<Versioned<PeerEntry[]>> next = document.ReadNextAsync(seen.Version, responded: null, over.Token);
        do
        {
            if (await Task.WhenAny(next, _runtime.DelayAsync(CheckInterval, CancellationToken.None)) == next) return await next;
        }
        while (Correct(seen.State) is null);

        over.Cancel();
        await next.SuppressThrowing();
        return seen;
    }

    /// <summary>Watches the listed peers, and returns the list that should be stored; null if it is this one.</summary>
    private PeerEntry[]? Correct(PeerEntry[] entries)
    {
        BeaconAddress? own = Listen();
        PeerEntry[] kept = [.. entries.Except(_table.Update(entries.Where(entry => entry.Beacon != own)))];
        Monitor.LogUnreachablePeers();
        if (own is not null && kept.Length < PeerDocument.MaxEntries && !kept.Any(entry => entry.Beacon == own))
            return [.. kept, new PeerEntry(PeerEntry.NameOf(_owner.Options.CandidateId), _runtime.NewGuid(), own)];
        return kept.Length < entries.Length ? kept : null;
    }

    /// <summary>
    /// Waits, for a limited time, until the living peers have connected to this process's beacon. A peer sends nothing to a beacon, so
    /// only the number of connections shows that the peers have arrived.
    /// </summary>
    private async Task IntroduceAsync(BeaconAddress? own)
    {
        long began = _runtime.Time.GetTimestamp();
        while (own is not null && _runtime.Time.GetElapsedTime(began) < IntroductionTimeout)
        {
            int living = _table.Peers.Count(peer => peer.Watch.Status.State is PeerState.Connecting or PeerState.Reached);
            if (_runtime.Beacons.CountWatchers(own) >= living) break;
            await _runtime.DelayAsync(IntroductionPoll, CancellationToken.None);
        }

        _introduced.TrySetResult();
    }
}
