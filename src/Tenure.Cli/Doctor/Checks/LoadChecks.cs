using Tenure.Cli.Output;

namespace Tenure.Cli.Doctor.Checks;

internal static class LoadChecks
{
    private const string WriteDelay = "tenure_write_delay_seconds";

    /// <summary>A shorter delay is normal in a burst of writes.</summary>
    private static readonly TimeSpan Tolerated = TimeSpan.FromSeconds(1);

    /// <summary>The members keep up with the writes. Only Tenure reports this.</summary>
    public static IEnumerable<Finding> Overload(ClusterSnapshot seen)
    {
        MemberSnapshot[] reporting = [.. seen.Responding.Where(member => member.Metrics.Value?[WriteDelay] is not null)];
        Finding[] findings = [.. reporting.SelectMany(member => Overload(member.Name, member.Metrics.Value!))];
        return findings.Length == 0 && reporting.Length > 0 ? [Finding.Ok("the members keep up with the writes")] : findings;
    }

    private static IEnumerable<Finding> Overload(string member, Metrics metrics)
    {
        TimeSpan delay = Duration(metrics[WriteDelay]);
        double refused = metrics.Samples("tenure_troubles_total")
            .Where(sample => sample.Labels.Contains("\"writes_refused\"", StringComparison.Ordinal)).Sum(sample => sample.Value);
        if (delay > Tolerated || refused > 0)
        {
            string refusals = $"{member} has refused {refused:0} writes since its start";
            Finding finding = delay > Tolerated
                ? new(Severity.Danger, $"writes wait {delay.Text()} at {member}{(refused > 0 ? $", and {refusals}" : "")}")
                : new(Severity.Note, refusals);
            yield return finding with
            {
                Subject = member,
                Rule = "writes arrive no faster than the cluster completes them, or they wait, and are refused with 'too many requests'",
                Advice = "use fewer writers at once, or give the members faster links, disks or CPUs",
            };
        }

        TimeSpan lag = Duration(metrics["tenure_member_lag_seconds"]);
        if (lag <= Tolerated) yield break;
        yield return new Finding(Severity.Danger, $"{member} gets and applies writes {lag.Text()} after they are committed")
        {
            Subject = member,
            Rule = $"at most {Tolerated.Text()}. Reads and writes through this member wait as long",
            Advice = "check its disk and CPU, and the network to it",
        };
    }

    private static TimeSpan Duration(double? seconds) => TimeSpan.FromSeconds(seconds is > 0 and < int.MaxValue ? seconds.Value : 0);
}
