using System.CommandLine;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Serve;

/// <summary>The switches that etcd 3.6 has in <c>--feature-gates</c>, and earlier versions as flags with <c>experimental-</c>.</summary>
internal sealed class FeatureGates
{
    public const string Flag = "--feature-gates";
    public const string InitialCorruptCheck = nameof(InitialCorruptCheck);
    public const string CompactHashCheck = nameof(CompactHashCheck);
    public const string LeaseCheckpoint = nameof(LeaseCheckpoint);
    public const string LeaseCheckpointPersist = nameof(LeaseCheckpointPersist);

    private readonly Dictionary<string, Option<string?>[]> _flags = new()
    {
        [InitialCorruptCheck] = BothNames(TlsOptions.Switch, "initial-corrupt-check"),
        [CompactHashCheck] = BothNames(TlsOptions.Switch, "compact-hash-check-enabled"),
        [LeaseCheckpoint] = BothNames(TlsOptions.Switch, "enable-lease-checkpoint"),
        [LeaseCheckpointPersist] = BothNames(TlsOptions.Switch, "enable-lease-checkpoint-persist"),
    };

    private readonly Option<Dictionary<string, bool>?> _gates = new(Flag)
    {
        Description =
            $"{InitialCorruptCheck}=true: compare the data with the other members' before serving clients, and stop if it differs. "
            + $"{CompactHashCheck}=true: also compare after compactions. "
            + $"{LeaseCheckpoint}=true: store the remaining time of leases, so that a new leader does not restart them.",
        HelpName = "NAME=true|false,…",
        CustomParser = result =>
        {
            Dictionary<string, bool> gates = [];
            foreach (string gate in CommonOptions.Text(result)
                .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            {
                if (gate.Split('=', StringSplitOptions.TrimEntries) is [var name, var word] && CommonOptions.ParseSwitch(word) is { } isOn)
                    gates[name] = isOn;
                else result.AddError($"--feature-gates '{gate}': it must be NAME=true or NAME=false");
            }

            return gates;
        },
    };

    public Option[] All => [.. _flags.Values.SelectMany(names => names), _gates];

    /// <summary>Creates a flag without and with <c>experimental-</c>.</summary>
    /// <param name="description">Null if the help shows neither name.</param>
    public static Option<T>[] BothNames<T>(Func<string, string, Option<T>> create, string name, string? description = null)
    {
        Option<T>[] options = [create($"--{name}", description ?? ""), create($"--experimental-{name}", "")];
        (options[0].Hidden, options[1].Hidden) = (description is null, true);
        return options;
    }

    /// <summary>Returns null if neither the gate nor one of its flags is set. The gate has priority.</summary>
    public bool? IsOn(ServeArguments arguments, string gate)
    {
        if (arguments.Get(_gates) is { } gates && gates.TryGetValue(gate, out bool isOn)) return isOn;
        return (arguments.Get(_flags[gate][0]) ?? arguments.Get(_flags[gate][1])) is { } word ? word == PortFlags.On : null;
    }

    public IEnumerable<string> Warnings(ServeArguments arguments)
    {
        string[] others = [.. (arguments.Get(_gates) ?? []).Keys.Except(_flags.Keys)];
        if (others.Length > 0) yield return $"these --feature-gates have no effect here: {string.Join(", ", others)}";
    }
}
