namespace Tenure.Cli.Doctor.Checks;

internal static class LinkChecks
{
    public const string Reference = "docs/server/monitoring.md#a-link-drops-large-packets";

    private const string Drops = "tenure_peer_drops_large_packets";

    /// <summary>The links between members pass large packets. Only Tenure reports this.</summary>
    public static IEnumerable<Finding> LargePackets(ClusterSnapshot seen)
    {
        // With TLS, a member also notices the drops of the opposite direction, so a finding names none.
        Finding[] findings = [.. Dropping(seen)
            .DistinctBy(link => (Math.Min(link.From.View.Id, link.To.View.Id), Math.Max(link.From.View.Id, link.To.View.Id)))
            .Select(link => new Finding(Severity.Broken, $"the link between {link.From.Name} and {link.To.Name} drops large packets")
            {
                Subject = link.From == seen.Leader ? link.To.Name : link.From.Name,
                Rule = "a link carries packets as large as the MTU of its ends. This one passes heartbeats, and stops at a large write",
                Advice = "on both machines, lower the MTU to what the network between them carries, as with "
                    + "`ip link set dev INTERFACE mtu 1280`. The members continue by themselves; replacing one does not help",
                Reference = Reference,
            })];
        bool isReported = seen.Responding.Any(member => member.Metrics.Value?[Drops] is not null);
        return findings.Length == 0 && isReported ? [Finding.Ok("no member reports a link that drops large packets")] : findings;
    }

    /// <summary>The links that drop large packets, each from the member that reports it.</summary>
    public static IEnumerable<(MemberSnapshot From, MemberSnapshot To)> Dropping(ClusterSnapshot seen) =>
        from reporter in seen.Responding
        from sample in reporter.Metrics.Value?.Samples(Drops) ?? []
        where sample.Value == 1
        from peer in seen.Members
        where sample.Labels.Contains($"To=\"{peer.View.Id:x}\"", StringComparison.Ordinal)
        select (reporter, peer);
}
