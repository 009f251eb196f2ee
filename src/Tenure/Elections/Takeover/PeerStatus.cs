using System.Net;

namespace Tenure.Takeover;

/// <summary>What a <see cref="PeerWatch"/> knows, from one change to the next.</summary>
internal sealed class PeerStatus(PeerState state, IPEndPoint? endpoint, TimeProvider time)
{
    private readonly TaskCompletionSource _replaced = new();
    private readonly long _since = time.GetTimestamp();

    public PeerState State => state;

    /// <summary>The address that has sent the beacon's id, if the peer is reached or has crashed.</summary>
    public IPEndPoint? Endpoint => endpoint;

    public TimeSpan Age => time.GetElapsedTime(_since);

    public Task Replaced => _replaced.Task;

    public void OnReplaced() => _replaced.SetResult();
}

internal enum PeerState
{
    Connecting,
    Reached,

    /// <summary>All addresses have failed twice. The process may be alive.</summary>
    Unreachable,

    /// <summary>The <see cref="CrashDetector"/> has found its evidence.</summary>
    Crashed,
}
