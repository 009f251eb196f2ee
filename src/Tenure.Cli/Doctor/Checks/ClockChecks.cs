using Tenure.Cli.Output;

namespace Tenure.Cli.Doctor.Checks;

internal static class ClockChecks
{
    /// <summary>Clocks with NTP are far closer than this.</summary>
    public static readonly TimeSpan Tolerated = TimeSpan.FromSeconds(1);

    /// <summary>From here on, new certificates and signed tokens are refused.</summary>
    public static readonly TimeSpan Harmful = TimeSpan.FromMinutes(1);

    /// <summary>The clocks of the members agree with each other and with this machine's.</summary>
    public static IEnumerable<Finding> Clocks(ClusterSnapshot seen)
    {
        MemberSnapshot[] members = [.. seen.Responding.Where(member => member.Clock is not null)];
        if (members.Length == 0)
        {
            yield return Finding.Unknown("no member reports its time");
            yield break;
        }

        // This machine is one more clock, which is not ahead of itself.
        (string Name, ClockOffset Offset)[] clocks =
            [.. members.Select(member => (member.Name, member.Clock!.Value)), ("this machine", default)];
        (string ahead, string behind, TimeSpan distance) = (
            from one in clocks
            from other in clocks
            select (one.Name, other.Name, one.Offset.Ahead(other.Offset))).MaxBy(pair => pair.Item3);
        yield return distance <= Tolerated
            ? Finding.Ok($"{Figures.Count(members.Length, "member")} and this machine agree")
            : new Finding(
                distance > Harmful ? Severity.Danger : Severity.Note,
                $"the clock of {ahead} is at least {distance.Text()} ahead of that of {behind}")
            {
                Subject = ahead,
                Rule = $"at most {Tolerated.Text()}. Elections do not depend on it, but certificates, signed tokens "
                    + "and the times in logs do",
                Advice = "let all machines set their clocks with NTP",
            };
    }
}
