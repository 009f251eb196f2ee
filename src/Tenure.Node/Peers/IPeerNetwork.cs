using Tenure.Raft;

namespace Tenure.Node.Peers;

/// <summary>
/// The connections to the other members. This interface and the disk are the two places where the simulator replaces
/// the real machine.
/// </summary>
internal interface IPeerNetwork
{
    /// <summary>
    /// Accepts a frame to send, or drops it. It never blocks and never throws. A sender that needs a response must send
    /// again.
    /// </summary>
    void Send(NodeId to, PeerFrame frame);

    /// <summary>Sends the accepted frames.</summary>
    void Flush();

    /// <summary>Keeps connections to these members from now on, and to no others.</summary>
    /// <param name="peers">A member with several URLs has an entry for each.</param>
    void ConnectTo(IReadOnlyList<PeerAddress> peers);
}

/// <summary>What the network reports to the node.</summary>
internal interface IPeerSink
{
    /// <summary>
    /// A frame has arrived. The network waits for the returned task before it reads more, which slows the sender down.
    /// </summary>
    ValueTask FrameArrivedAsync(NodeId from, PeerFrame frame, CancellationToken cancellationToken);

    /// <summary>All frames that have arrived so far were passed on.</summary>
    void FramesRead();

    /// <summary>A connection to this peer was open and has closed, and the peer's port refuses a new one.</summary>
    void PeerRefused(NodeId peer);

    /// <summary>Another member says that the cluster has removed this one.</summary>
    void Removed();
}
