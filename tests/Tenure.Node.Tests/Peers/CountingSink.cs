using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Node.Tests.Peers;

/// <summary>Tells of each frame, after the network has gone on.</summary>
internal sealed class CountingSink : IPeerSink
{
    public SemaphoreSlim Frames { get; } = new(0);

    public async ValueTask FrameArrivedAsync(NodeId from, PeerFrame frame, CancellationToken cancellationToken)
    {
        await Task.Yield();
        Frames.Release();
    }

    public void FramesRead()
    {
    }

    public void PeerRefused(NodeId peer)
    {
    }

    public void Removed()
    {
    }
}
