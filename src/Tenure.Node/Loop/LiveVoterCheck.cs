using Tenure.Node.Observation;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>
/// Finds out which voters are alive before a change of the members or a handover. The leader appends an entry without an
/// effect, and counts those that make it durable. A heartbeat would also count a member whose disk stalls.
/// </summary>
internal sealed class LiveVoterCheck(RaftNode raft, Effects effects, Outbox outbox)
{
    /// <summary>Returns null if the change needs no check, and otherwise the voters to count and how many must be alive.</summary>
    public (NodeId[] Voters, int Needed)? RuleFor(ConfigurationChange change, Configuration configuration)
    {
        NodeId[] voters = [.. configuration.Members.ToArray().Select(member => member.Id)
            .Where(id => id != change.Member && configuration.IsLastingVoter(id))];
        return change switch
        {
            AddLearner or AddVoter => (voters, voters.Length),
            RemoveMember when configuration.IsVoter(change.Member) => (voters, (voters.Length / 2) + 1),
            // The protocol itself refuses a learner that has never responded.
            PromoteLearner when !configuration.IsVoter(change.Member) && raft.DurableIndexOf(change.Member) > LogIndex.Zero =>
                ([change.Member], 1),
            _ => null,
        };
    }

    /// <summary>Returns null if the leader accepts no entries now.</summary>
    public Probe? Begin(MonotonicTime now)
    {
        ReadOnlyMemory<byte> envelope = Envelope.OfLeader(raft.Id, new TransactionCommand([], [], []));
        return raft.TryPropose([envelope], now, effects) ? new Probe(raft.LastPosition.Index, now + DiskMonitor.WriteTimeout) : null;
    }

    public bool HasStored(NodeId member, Probe probe) => raft.DurableIndexOf(member) >= probe.Entry;

    /// <summary>Returns whether enough voters are alive; null while the others still have time.</summary>
    public bool? Decide(Probe probe, (NodeId[] Voters, int Needed) rule, MonotonicTime now)
    {
        NodeId[] silent = [.. rule.Voters.Where(voter => !HasStored(voter, probe))];
        if (rule.Voters.Length - silent.Length >= rule.Needed) return true;
        if (now < probe.Deadline) return null;
        foreach (NodeId voter in silent) outbox.Incidents.Add(new CoreIncident(IncidentKind.ChangeRefused, voter));
        return false;
    }

    public readonly record struct Probe(LogIndex Entry, MonotonicTime Deadline);
}
