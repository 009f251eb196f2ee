using Tenure.Cli.Output;

namespace Tenure.Cli.Doctor.Checks;

internal static class LeaseChecks
{
    /// <summary>From this number on, renewing the leases is work.</summary>
    public const int ManyLeases = 1000;

    /// <summary>
    /// Every key of an election has a lease, and the leader's lease survives a change of the cluster's own leader. The
    /// leader renews it three times in its duration. So two thirds of it must be enough for two election timeouts and
    /// one slow request.
    /// </summary>
    public static IEnumerable<Finding> Elections(ClusterSnapshot seen)
    {
        if (seen.Keys.Value is not { } keys)
        {
            yield return Finding.Unknown($"the keys: {seen.Keys.Problem}");
            yield break;
        }

        IReadOnlyList<FoundElection> elections = FoundElection.Among(keys.First, id => LeaseIds.Has(seen, id));
        Finding[] failures =
        [
            .. elections.SelectMany(election => Endless(election, seen)),
            .. elections.SelectMany(election => TooShort(election, seen)),
        ];
        foreach (Finding failure in failures) yield return failure;
        if (keys.Count > keys.First.Count)
            yield return Finding.Unknown($"only the first {keys.First.Count} of {keys.Count} keys were searched for elections");
        else if (failures.Length == 0) yield return Finding.Ok($"{Figures.Count(elections.Count, "election")}");
    }

    /// <summary>There are not too many leases, and none is so short that one slow renewal ends it.</summary>
    public static IEnumerable<Finding> Leases(ClusterSnapshot seen)
    {
        if (seen.Leases.Value is not { } leases)
        {
            yield return Finding.Unknown(seen.Leases.Problem!);
            yield break;
        }

        if (leases.Count >= ManyLeases)
        {
            yield return new Finding(Severity.Note, $"there are {leases.Count} leases")
            {
                Rule = $"fewer than {ManyLeases}. The cluster's leader renews each of them, and all of them expire "
                    + "together after an outage",
                Advice = "let each process have one lease for all of its keys, and revoke it when the process exits",
            };
        }

        TimeSpan needed = 3 * seen.SlowestRead;
        TimeSpan[] tooShort = [.. leases.Durations.Values.Where(duration => duration < needed)];
        if (tooShort.Length > 0)
        {
            string few =
                $"{Figures.Count(tooShort.Length, "lease")} of {leases.Durations.Count} last {tooShort.Min().Text()} or little more";
            yield return new Finding(Severity.Danger, $"{few}; the slowest read took {seen.SlowestRead.Text()}")
            {
                Rule = "a lease lasts at least three times as long as the slowest request, because clients renew it "
                    + "three times in its duration",
                Advice = "request longer leases",
            };
        }

        if (leases.Count < ManyLeases && tooShort.Length == 0) yield return Finding.Ok($"{Figures.Count(leases.Count, "lease")}");
    }

    private static IEnumerable<Finding> Endless(FoundElection election, ClusterSnapshot cluster) => election.Endless.Select(key =>
    {
        bool leads = key.Key == election.Leader.Key;
        string seen = $"the key '{key.Key.ToStringUtf8()}' in the election '{election.Name}' has no lease";
        return new Finding(leads ? Severity.Broken : Severity.Danger, leads ? $"{seen}, and it leads" : seen)
        {
            Subject = election.Name,
            Rule = "every key of an election has a lease. A key without one leads forever when its turn comes, even if its process is gone",
            Advice = $"if no process uses it, delete it: {cluster.Etcdctl($"del -- {AdviceCommands.Quote(key.Key.ToStringUtf8())}")}",
        };
    });

    private static IEnumerable<Finding> TooShort(FoundElection election, ClusterSnapshot seen)
    {
        TimeSpan needed = 1.5 * ((2 * seen.ElectionTimeout) + seen.SlowestRead);
        if (seen.Leases.Value is not { } leases || !leases.Durations.TryGetValue(election.Leader.Lease, out TimeSpan duration)
            || duration >= needed) yield break;
        yield return new Finding(Severity.Danger, $"the leader of '{election.Name}' has a lease of {duration.Text()}")
        {
            Subject = election.Name,
            Rule = $"at least {needed.Text()} here: two thirds of it are as long as two election timeouts and the slowest read. "
                + "Otherwise the leader loses its leadership whenever the cluster elects a new leader",
            Advice = $"request a longer lease; for tenure run this is `--lease {Math.Ceiling(needed.TotalSeconds) + 1:0}`",
        };
    }
}
