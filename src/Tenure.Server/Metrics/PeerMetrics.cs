using Tenure.Node;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Server.Metrics;

/// <summary>The metrics of the connections to the other members.</summary>
internal sealed class PeerMetrics(ClusterNode node, PeerPings pings)
{
    public void Write(MetricsText text)
    {
        HashSet<NodeId> connected = [.. node.Connected];
        NodeId self = node.Status.Member;
        text.Family("etcd_network_active_peers", "gauge", "Whether this member is connected to another one.");
        foreach (Member member in node.Members.Where(member => member.Id != self))
            text.Sample("etcd_network_active_peers", $"Local=\"{self}\",Remote=\"{member.Id}\"", connected.Contains(member.Id) ? 1 : 0);

        PeerTraffic[] traffic = [.. node.Traffic];
        text.Family("etcd_network_peer_sent_bytes_total", "counter", "How many bytes went to another member.");
        foreach (PeerTraffic peer in traffic) text.Sample("etcd_network_peer_sent_bytes_total", $"To=\"{peer.Peer}\"", peer.SentBytes);
        text.Family("etcd_network_peer_received_bytes_total", "counter", "How many bytes came from another member.");
        foreach (PeerTraffic peer in traffic)
            text.Sample("etcd_network_peer_received_bytes_total", $"From=\"{peer.Peer}\"", peer.ReceivedBytes);
        text.Family(
            "etcd_network_peer_sent_failures_total",
            "counter",
            "How many messages to another member were lost, because there was no connection.");
        foreach (PeerTraffic peer in traffic) text.Sample("etcd_network_peer_sent_failures_total", $"To=\"{peer.Peer}\"", peer.Failures);

        const string Drops = "tenure_peer_drops_large_packets";
        text.Family(Drops, "gauge", "Whether the link to another member passes small packets and drops large ones.");
        foreach (PeerTraffic peer in traffic) text.Sample(Drops, $"To=\"{peer.Peer}\"", peer.DropsLargePackets ? 1 : 0);

        const string RoundTrips = "etcd_network_peer_round_trip_time_seconds";
        text.Family(RoundTrips, "histogram", "The round-trip time to another member.");
        foreach ((NodeId member, Histogram durations) in pings.RoundTrips) text.Samples(RoundTrips, $"To=\"{member}\"", durations);
    }
}
