using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Node.Integrity;

/// <summary>
/// Notices at a follower that the leader ignores its rejections, as leaders before peer version 4 do when the
/// follower's log went back. Repeated requests alone prove nothing, because the rejections may have been lost. So the
/// follower starts a read, whose response shows that the leader receives its messages.
/// </summary>
/// <param name="probeDelay">How long the same request must be repeated before the read starts.</param>
internal sealed class StallDetector(ReadHandler reads, List<IntegrityEffect> effects, TimeSpan probeDelay) : Confirmation
{
    /// <summary>How long after that response the leader may take to begin sending a snapshot.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private (Term Term, LogIndex Index)? _rejected;
    private MonotonicTime _since;
    private MonotonicTime _deadline = MonotonicTime.Never;
    private MonotonicTime _probeDeadline;
    private bool _isProbing;

    public void Sent(AppendRejected rejection, MonotonicTime now)
    {
        if (rejection.Round == Replication.NoRound) return;
        if (_rejected != (rejection.Term, rejection.Rejected))
            (_rejected, _since, _deadline) = ((rejection.Term, rejection.Rejected), now, MonotonicTime.Never);

        if (now >= _deadline)
        {
            effects.Add(new ReplicationStalled(rejection.To, rejection.Rejected));
            _rejected = null;
        }
        else if (_deadline == MonotonicTime.Never && !_isProbing && now >= _since + probeDelay)
        {
            (_isProbing, _probeDeadline) = (true, now + probeDelay);
            reads.Add(this);
        }
    }

    public void Received(PeerFrame frame, MonotonicTime now)
    {
        if (_rejected is null) return;
        if (frame is SnapshotPartFrame) _rejected = null;
        else if (frame is RaftFrame { Message: ReadIndexResponse }) _deadline = MonotonicTime.Earlier(_deadline, now + Timeout);
    }

    public override bool IsOver(MonotonicTime now) => now >= _probeDeadline;

    public override void Confirmed(MonotonicTime now) => _isProbing = false;

    public override void Failed(NodeFailure failure) => _isProbing = false;
}
