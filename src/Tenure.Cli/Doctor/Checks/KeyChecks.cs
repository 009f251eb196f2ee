using Tenure.Cli.Output;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Doctor.Checks;

internal static class KeyChecks
{
    /// <summary>From this number of writes on, a key is reported.</summary>
    public const long ManyWrites = 1000;

    /// <summary>From this rate on, one key is a load for the whole cluster.</summary>
    public const double FastWrites = 100;

    /// <summary>The keys that are written most.</summary>
    public static IEnumerable<Finding> HotKeys(ClusterSnapshot seen)
    {
        if (seen.Keys.Value?.HotKeys.Value is not { } keys)
        {
            yield return Finding.Unknown(seen.Keys.Value?.HotKeys.Problem ?? seen.Keys.Problem!);
            yield break;
        }

        string names = Figures.Names(keys.Select(key => $"{Name(key)} ({Figures.Count(key.Version, "write")})"));
        double rate = seen.Keys.Value!.WritesPerSecond;
        yield return keys is not [var first, ..] ? Finding.Ok("there are no keys")
            : rate >= FastWrites
                ? new Finding(Severity.Danger, $"{Name(first)} is written {rate:0} times a second; the most-written keys are {names}")
                {
                    Subject = first.Key.ToStringUtf8(),
                    Rule = $"fewer than {FastWrites:0} writes of one key in a second. "
                    + "Every member writes each of them to its disk, and keeps them until the next compaction",
                    Advice = "keep counters, heartbeats and progress elsewhere, or write them less often",
                }
            : first.Version < ManyWrites ? Finding.Ok(names)
            : new Finding(Severity.Note, $"the most-written keys are {names}")
            {
                Subject = first.Key.ToStringUtf8(),
                Rule = $"keys with at least {ManyWrites} writes are named, because every member writes each change to its disk",
                Advice = "if these are counters or heartbeats, keep them elsewhere, or write them less often",
            };
    }

    private static string Name(KeyValue key) => $"'{key.Key.ToStringUtf8()}'";
}
