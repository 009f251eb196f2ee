using System.CommandLine;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Serve;

/// <summary>The flags of <c>tenure serve</c> that say whether and how often a leader writes checkpoints of leases.</summary>
internal sealed class LeaseCheckpointOptions
{
    private const string Flag = "--lease-checkpoint-interval";

    /// <summary>A session of etcd's Go client renews every 20 s by default, so its renewals need no write.</summary>
    private static readonly TimeSpan DefaultInterval = TimeSpan.FromSeconds(30);

    public Option<TimeSpan?> Interval { get; } = CommonOptions.Time(
        Flag,
        $"How often {FeatureGates.LeaseCheckpoint} stores the remaining time of leases that nobody renews; by default 30s.",
        time => time >= TimeSpan.FromSeconds(1),
        "it must be a time of at least 1s, such as 5m");

    /// <summary>Returns the interval, or null if checkpoints are off.</summary>
    public TimeSpan? Read(ServeArguments arguments, FeatureGates gates) =>
        gates.IsOn(arguments, FeatureGates.LeaseCheckpoint) == true ? arguments.Get(Interval) ?? DefaultInterval : null;

    public IEnumerable<string> Warnings(ServeArguments arguments, FeatureGates gates)
    {
        if (Read(arguments, gates) is not null) yield break;
        const string Remedy = $"has no effect without --feature-gates {FeatureGates.LeaseCheckpoint}=true";
        if (arguments.IsGiven(Interval)) yield return $"{Flag} {Remedy}";
        if (gates.IsOn(arguments, FeatureGates.LeaseCheckpointPersist) == true)
            yield return $"{FeatureGates.LeaseCheckpointPersist} (--experimental-enable-lease-checkpoint-persist) {Remedy}";
    }
}
