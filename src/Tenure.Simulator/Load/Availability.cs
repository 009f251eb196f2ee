using Tenure.Raft;
using Tenure.Simulator.Faults;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Load;

/// <summary>
/// Knows since when each member has had no excuse for a slow response. Only its own fault or its leader's is one, and
/// load never is. Also checks that nothing else ends a leadership.
/// </summary>
internal sealed class Availability : IChecker
{
    public const string Name = "stable-leader";

    /// <summary>The time to dial a member again, and for a heartbeat to reach it.</summary>
    private static readonly TimeSpan TimeToRejoin = TimeSpan.FromMilliseconds(600);

    private readonly Dictionary<NodeId, TimeSpan> _healthyFrom = [];
    private RoleChanged? _elected;

    /// <summary>When the leader applied the first entry of its term; the highest value while there is no such leader.</summary>
    private TimeSpan _ledFrom = TimeSpan.MaxValue;

    public bool IsHealthy(NodeId member, TimeSpan since) => _healthyFrom.GetValueOrDefault(member) <= since;

    public bool MustServe(NodeId member, TimeSpan since) => IsHealthy(member, since) && _ledFrom <= since;

    public Violation? Observe(TimeSpan at, Observation observation)
    {
        switch (observation)
        {
            case FaultHappened { Victim: { } victim } fault:
                _healthyFrom[victim] = fault.IsOver || fault.Fault is BrokenConnection ? at + TimeToRejoin : TimeSpan.MaxValue;
                if (victim == _elected?.Node && !fault.IsOver) _ledFrom = TimeSpan.MaxValue;
                break;
            case RoleChanged changed when _ledFrom <= at && (changed.Node == _elected!.Node || changed.Term > _elected.Term):
                return new Violation(Name, $"member {_elected.Node} has lost the leadership of term {_elected.Term} without a fault");
            case RoleChanged { Role: Role.Leader } changed:
                _elected = changed;
                break;
            case EntryApplied { Entry.Kind: EntryKind.NoOp } first when first.Node == _elected?.Node && first.Entry.Term == _elected.Term:
                _ledFrom = at;
                break;
        }

        return null;
    }

    public Violation? Finish(TimeSpan at) => null;
}
