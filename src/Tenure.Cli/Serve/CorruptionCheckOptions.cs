using System.CommandLine;
using Tenure.Cli.Parsing;
using Tenure.Node.Integrity;

namespace Tenure.Cli.Serve;

/// <summary>
/// The flags of <c>tenure serve</c> that say when members compare their data. Each setting has two names in etcd: one
/// with <c>experimental-</c> up to 3.5, and a flag or a feature gate in 3.6.
/// </summary>
internal sealed class CorruptionCheckOptions
{
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan DefaultCompactionInterval = TimeSpan.FromMinutes(1);

    private readonly Option<TimeSpan?>[] _interval = FeatureGates.BothNames(
        Interval, "corrupt-check-time", "How often the leader compares the hashes of all members; by default every 5m, and never with 0.");

    private readonly Option<TimeSpan?>[] _compactionInterval = FeatureGates.BothNames(
        Interval,
        "compact-hash-check-time",
        $"The minimum interval between two comparisons of {FeatureGates.CompactHashCheck}; by default 1m.");

    public Option[] All => [.. _interval, .. _compactionInterval];

    public HashCheckOptions Read(ServeArguments arguments, FeatureGates gates)
    {
        bool? initial = gates.IsOn(arguments, FeatureGates.InitialCorruptCheck);
        TimeSpan? interval = Given(arguments, _interval) ?? HashCheckOptions.Default.Interval;
        return new HashCheckOptions
        {
            AtStart = initial ?? HashCheckOptions.Default.AtStart,
            StopsIfDifferent = initial ?? false,
            Interval = interval > TimeSpan.Zero ? interval : null,
            CompactionInterval = gates.IsOn(arguments, FeatureGates.CompactHashCheck) ?? false
                ? Given(arguments, _compactionInterval) ?? DefaultCompactionInterval
                : null,
        };
    }

    private static TimeSpan? Given(ServeArguments arguments, Option<TimeSpan?>[] names) =>
        arguments.Get(names[0]) ?? arguments.Get(names[1]);

    private static Option<TimeSpan?> Interval(string name, string description) => CommonOptions.Time(
        name, description, time => time == TimeSpan.Zero || time >= MinInterval, "it must be 0, or a time of at least 100ms, such as 5m");
}
