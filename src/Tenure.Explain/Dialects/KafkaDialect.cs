using System.Text.RegularExpressions;
using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Dialects;

/// <summary>What Kafka logs about the election of its controller with KRaft. The leaders of partitions are not elected so.</summary>
internal static partial class KafkaDialect
{
    private const string NewerEpoch = "stepped down, because it learned of a newer epoch";

    private static readonly string[] Signs =
        ["(kafka.", "org.apache.kafka.", "(state.change.logger)", "[RaftManager ", "[QuorumController ", "[Controller "];

    public static readonly Dialect Instance = new(Clusters.Kafka, Signs)
    {
        Unique =
        [
            new(Led, "Becoming the active controller at epoch {term}"),
            new(Lost, "We were the leader at epoch {term}, but in the new epoch") { States = NewerEpoch },
            new(Led, "and are still the leader in the new epoch {term}"),
            new(Seen, "In the new epoch {term}, the leader is {who}"),
            new(QuorumLost, "Did not receive fetch request from the majority of the voters"),
            new(NoLeader, "Become candidate due to fetch timeout"),
            new(NoLeader, "Transitioning to Prospective state due to fetch timeout"),
        ],
        Signed =
        [
            // The first state is the one that was stored before the start, so it does not say who leads now.
            new(Started, "Completed transition to {state} from null"),
            new(Led, "Completed transition to Leader({node}epoch={term},"),
            new(Seen, "Completed transition to FollowerState({timeout}epoch={term}, leader={who}"),
            new(Seen, "Completed transition to FollowerState({timeout}epoch={term}, leaderId={who}"),
            new(Lost, "Completed transition to ResignedState({node}epoch={term},"),
            new(Lost, "Completed transition to {state} from Leader({node}epoch={term},") { States = NewerEpoch },
            new(NoLeader, "Completed transition to {state} from FollowerState({epoch} leader={who}"),
            new(NoLeader, "Completed transition to {state} from FollowerState({epoch} leaderId={who}"),
            new(Campaigned, "Completed transition to Candidate{node}epoch={term},"),
            new(Lost, "Renouncing the leadership"),
            new(Lost, "Renouncing leadership and reverting") { States = "stepped down after the exception in the quoted line" },
            new(PeerSilent, "[RaftManager {node}Disconnecting from node {other} due to {error...}"),
            new(PeerSilent, "[RaftManager {node}Connection to node {other} ({host}could not be established"),
            new(Stopping, "Terminating process due to signal"),
            new(Stopping, "Beginning graceful shutdown"),
            new(DiskFull, "No space left on device"),
            new(Crashed, "Encountered fatal fault"),
            new(Leaderless, "Completed transition to Candidate"),
            new(Leaderless, "Completed transition to Prospective"),
            new(Leaderless, "Insufficient remaining votes to "),
            new(Leaderless, "Re-elect as candidate"),
            new(Leaderless, "Election has timed out"),
            new(Leaderless, "Election timed out before receiving sufficient vote responses"),
            .. Dialect.Routines(
                "Completed transition to ", "Attempting durable transition to ", "Vote request VoteRequestData(",
                "High watermark set to ", "Recorded new {kind}controller, from now on"),
        ],
        OwnsLog = true,
        Speaker = entry => OwnNumber().Match(entry.Message) is { Success: true } id ? $"node {id.Groups[1]}" : null,
        Peer = id => Numbers.Read(id) is null ? null : $"node {id}",
        Refine = (found, _) => [found is { Kind: Seen, Who: null } ? found with { Kind = Leaderless } : found],
    };

    [GeneratedRegex(@"\[(?:RaftManager|QuorumController|ControllerServer|Controller) (?:id=|nodeId=)?([0-9]+)\]")]
    private static partial Regex OwnNumber();
}
