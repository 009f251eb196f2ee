using Tenure.Simulator.Network;

namespace Tenure.Simulator.Faults;

/// <summary>
/// A fault that happens to the cluster at a certain time, and usually ends after a while. Faults are simple records, so
/// a schedule of faults can be printed, shortened and played again. Each is independent: if you remove one, the others
/// stay the same.
/// </summary>
/// <param name="At">When the fault begins.</param>
/// <param name="Length">How long the fault lasts.</param>
internal abstract record Fault(TimeSpan At, TimeSpan Length)
{
    public TimeSpan End => At + Length;

    /// <summary>The fixed name of this kind of fault, in kebab case.</summary>
    public abstract string Kind { get; }
}

/// <summary>A fault of one member.</summary>
internal abstract record MemberFault(TimeSpan At, TimeSpan Length, Victim Victim) : Fault(At, Length);

/// <summary>The member of a fault: either the present leader, or a machine by its number.</summary>
internal readonly record struct Victim(bool IsLeader, int Number);

/// <summary>The process is stopped, as with SIGSTOP.</summary>
internal sealed record Pause(TimeSpan At, TimeSpan Length, Victim Victim) : MemberFault(At, Length, Victim)
{
    public override string Kind => "pause";
}

/// <summary>The process is killed. It starts again when the fault ends.</summary>
internal sealed record Kill(TimeSpan At, TimeSpan Length, Victim Victim) : MemberFault(At, Length, Victim)
{
    public override string Kind => "kill";
}

/// <summary>The machine loses power.</summary>
internal sealed record PowerLoss(TimeSpan At, TimeSpan Length, Victim Victim) : MemberFault(At, Length, Victim)
{
    public override string Kind => "power-loss";
}

/// <summary>All machines lose power at once.</summary>
internal sealed record Blackout(TimeSpan At, TimeSpan Length) : Fault(At, Length)
{
    public override string Kind => "blackout";
}

/// <summary>Members cannot reach each other. The shape of the partition depends on the victim.</summary>
/// <param name="IsAlone">Whether no other fault happens near this one. In that case the cluster must make progress
/// during the partition.</param>
internal sealed record NetworkPartition(TimeSpan At, TimeSpan Length, Victim Victim, PartitionShape Shape, bool IsAlone = false)
    : MemberFault(At, Length, Victim)
{
    public override string Kind => $"partition-{Shape.Name()}";
}

/// <summary>A connection breaks in both directions, and is opened again.</summary>
internal sealed record BrokenConnection(TimeSpan At, Victim Victim, int Other) : MemberFault(At, TimeSpan.Zero, Victim)
{
    public override string Kind => "broken-connection";
}

/// <summary>The connection from the victim to another member dies without a sign. New connections work.</summary>
internal sealed record SilentConnection(TimeSpan At, Victim Victim, int Other, SilentLoss Loss) : MemberFault(At, TimeSpan.Zero, Victim)
{
    public override string Kind => "silent-connection";
}

/// <summary>A firewall forgets all connections between members, and drops their packets. New connections work.</summary>
internal sealed record FirewallReset(TimeSpan At) : Fault(At, TimeSpan.Zero)
{
    public override string Kind => "firewall-reset";
}

/// <summary>
/// Something between the machines closes the member's connections and refuses new ones, although the member lives.
/// </summary>
internal sealed record FalseRefusal(TimeSpan At, TimeSpan Length, Victim Victim) : MemberFault(At, Length, Victim)
{
    public override string Kind => "false-refusal";
}

/// <summary>A client cannot reach any member.</summary>
internal sealed record ClientCut(TimeSpan At, TimeSpan Length, int Client) : Fault(At, Length)
{
    public override string Kind => "client-cut";
}

/// <summary>The monotonic clock jumps ahead.</summary>
internal sealed record ClockJump(TimeSpan At, Victim Victim, TimeSpan Ahead) : MemberFault(At, TimeSpan.Zero, Victim)
{
    public override string Kind => "clock-jump";
}

/// <summary>The clock jumps ahead and almost stops, again and again.</summary>
internal sealed record ClockStrobe(TimeSpan At, TimeSpan Length, Victim Victim, TimeSpan Step) : MemberFault(At, Length, Victim)
{
    public override string Kind => "clock-strobe";
}

/// <summary>The rate of the clock is wrong by this many millionths.</summary>
internal sealed record ClockDrift(TimeSpan At, TimeSpan Length, Victim Victim, int Ppm) : MemberFault(At, Length, Victim)
{
    public override string Kind => Math.Abs(Ppm) <= 10_000 ? "clock-drift-within" : "clock-drift-beyond";
}

/// <summary>The disk is this many times slower.</summary>
internal sealed record SlowDisk(TimeSpan At, TimeSpan Length, Victim Victim, int Times) : MemberFault(At, Length, Victim)
{
    public override string Kind => "slow-disk";
}

/// <summary>The disk completes nothing as long as the fault lasts.</summary>
/// <param name="IsSnapshotsOnly">Whether the log still works, as if it had nothing to write while a snapshot hangs.</param>
internal sealed record StalledDisk(TimeSpan At, TimeSpan Length, Victim Victim, bool IsSnapshotsOnly) : MemberFault(At, Length, Victim)
{
    public override string Kind => IsSnapshotsOnly ? "stalled-snapshot" : "stalled-disk";
}

/// <summary>A bit flips in the newest snapshot of a running member.</summary>
internal sealed record SnapshotDamage(TimeSpan At, Victim Victim) : MemberFault(At, TimeSpan.Zero, Victim)
{
    public override string Kind => "damaged-snapshot";
}

/// <summary>The next sync fails once.</summary>
internal sealed record SyncError(TimeSpan At, Victim Victim) : MemberFault(At, TimeSpan.Zero, Victim)
{
    public override string Kind => "sync-error";
}

/// <summary>The disk is full as long as the fault lasts.</summary>
internal sealed record FullDisk(TimeSpan At, TimeSpan Length, Victim Victim) : MemberFault(At, Length, Victim)
{
    public override string Kind => "full-disk";
}

/// <summary>
/// The drive loses a bit or writes a sector to the wrong place. At the end the power fails, and the damage becomes
/// visible when the member starts again.
/// </summary>
internal sealed record DiskDamage(TimeSpan At, TimeSpan Length, Victim Victim, bool IsMisdirected) : MemberFault(At, Length, Victim)
{
    public override string Kind => IsMisdirected ? "misdirected-write" : "bit-rot";
}

/// <summary>The member's disk is copied. At the end the member is killed, and starts again with that copy.</summary>
internal sealed record LogRollback(TimeSpan At, TimeSpan Length, Victim Victim) : MemberFault(At, Length, Victim)
{
    public override string Kind => "log-rollback";
}

/// <summary>An operator moves the leadership to the victim.</summary>
internal sealed record Transfer(TimeSpan At, Victim Victim) : MemberFault(At, TimeSpan.Zero, Victim)
{
    public override string Kind => "transfer";
}

/// <summary>
/// An operator moves the leadership to the victim, and back to the old leader. Responses to the old leader's first
/// leadership then reach it in its second.
/// </summary>
internal sealed record TransferAndReturn(TimeSpan At, TimeSpan Length, Victim Victim) : MemberFault(At, Length, Victim)
{
    public override string Kind => "transfer-and-return";
}

/// <summary>An operator compacts the store.</summary>
internal sealed record Compaction(TimeSpan At, Victim Victim) : MemberFault(At, TimeSpan.Zero, Victim)
{
    public override string Kind => "compaction";
}

/// <summary>An operator adds a spare machine as a voter or as a learner, and starts it.</summary>
internal sealed record MemberAddition(TimeSpan At, Victim Victim, bool AsLearner) : MemberFault(At, TimeSpan.Zero, Victim)
{
    public override string Kind => AsLearner ? "learner-added" : "voter-added";
}

/// <summary>An operator gives the learner a vote.</summary>
internal sealed record LearnerPromotion(TimeSpan At, Victim Victim) : MemberFault(At, TimeSpan.Zero, Victim)
{
    public override string Kind => "learner-promoted";
}

/// <summary>An operator removes the victim from the cluster.</summary>
internal sealed record MemberRemoval(TimeSpan At, Victim Victim) : MemberFault(At, TimeSpan.Zero, Victim)
{
    public override string Kind => "member-removed";
}

/// <summary>A fault of one candidate's machine.</summary>
internal abstract record CandidateFault(TimeSpan At, TimeSpan Length, int Candidate) : Fault(At, Length);

/// <summary>The candidate's process is stopped, while its clock continues.</summary>
internal sealed record CandidatePause(TimeSpan At, TimeSpan Length, int Candidate) : CandidateFault(At, Length, Candidate)
{
    public override string Kind => "candidate-pause";
}

/// <summary>The candidate's process is killed. It starts again when the fault ends.</summary>
internal sealed record CandidateKill(TimeSpan At, TimeSpan Length, int Candidate) : CandidateFault(At, Length, Candidate)
{
    public override string Kind => "candidate-kill";
}

/// <summary>
/// The candidate cannot reach any member. For a while before that, only the other direction is cut: its requests
/// arrive, but their responses come late.
/// </summary>
internal sealed record CandidateCut(TimeSpan At, TimeSpan Length, int Candidate, TimeSpan DeafFor) : CandidateFault(At, Length, Candidate)
{
    public override string Kind => DeafFor > TimeSpan.Zero ? "candidate-fades" : "candidate-cut";
}

/// <summary>The candidate's clock jumps: either the monotonic clock ahead, or only the wall clock, ahead or back.</summary>
internal sealed record CandidateClockJump(TimeSpan At, int Candidate, TimeSpan By, bool IsWall)
    : CandidateFault(At, TimeSpan.Zero, Candidate)
{
    public override string Kind => IsWall ? "candidate-wall-clock-set" : "candidate-clock-jump";
}

/// <summary>The rate of the candidate's clock is wrong by this many millionths.</summary>
internal sealed record CandidateClockDrift(TimeSpan At, TimeSpan Length, int Candidate, int Ppm) : CandidateFault(At, Length, Candidate)
{
    public override string Kind => "candidate-clock-drift";
}
