using System.CommandLine;
using Tenure.Cli.Usage;

namespace Tenure.Cli.Serve;

/// <summary>
/// The settings of a server: its flags, and etcd's variables for flags that are missing. Settings that this server does
/// not support are refused or listed in a warning.
/// </summary>
internal sealed class ServeArguments
{
    private readonly ParseResult _typed;
    private readonly ParseResult _set;
    private readonly IReadOnlyDictionary<string, string> _variables;
    private readonly IReadOnlyList<Option> _served;
    private readonly IReadOnlyList<Option<string?>> _others;
    private string[] _fileWarnings = [];

    /// <param name="typed">The command line.</param>
    /// <param name="variables">The variables whose names begin with ETCD_.</param>
    /// <param name="served">The flags that this server supports.</param>
    /// <param name="others">The flags that only etcd supports.</param>
    /// <exception cref="CommandFailedException">A variable is not valid, or a setting requires a protection that this
    /// server does not have.</exception>
    private ServeArguments(
        ParseResult typed,
        IReadOnlyDictionary<string, string> variables,
        IReadOnlyList<Option> served,
        IReadOnlyList<Option<string?>> others)
    {
        (_typed, _variables, _served, _others) = (typed, variables, served, others);
        foreach (Option<string?> other in others)
        {
            if (Given(other) is var (name, value) && OtherEtcdFlags.Refusal(other.Name, value) is { } reason)
                throw new UsageException($"{name}: {reason}, and it would not be safe to ignore this setting (see tenure serve --help)");
        }

        _set = EtcdVariables.Read(variables, served);
    }

    /// <summary>Takes the flags and variables or, as etcd does, only the configuration file if one is named.</summary>
    /// <exception cref="CommandFailedException">A setting is not valid, or requires a protection that this server does not
    /// have.</exception>
    public static ServeArguments Of(
        ParseResult typed,
        IReadOnlyDictionary<string, string> variables,
        IReadOnlyList<Option> served,
        IReadOnlyList<Option<string?>> others,
        Option<string?> file)
    {
        if ((typed.GetValue(file) ?? variables.GetValueOrDefault(EtcdVariables.NameOf(file))) is not { Length: > 0 } path)
            return new(typed, variables, served, others);
        Option[] flags = [.. served.Concat(others).Where(flag => flag != file)];
        (ParseResult settings, string[] unknown) = ConfigFile.Read(path, flags);
        return new(settings, new Dictionary<string, string>(), served, others)
        {
            _fileWarnings = [.. Lines(
                ($"only {file.Name} counts, so these settings are ignored", [
                    .. flags.Where(flag => typed.GetResult(flag) is { Implicit: false }).Select(flag => flag.Name),
                    .. flags.Select(EtcdVariables.NameOf).Where(variables.ContainsKey)]),
                ($"etcd has no such settings, so they are ignored in '{path}'", unknown))],
        };
    }

    public T? Get<T>(Option<T> flag) => (IsTyped(flag) ? _typed : _set).GetValue(flag);

    /// <summary>Whether the value is not just the default.</summary>
    public bool IsGiven(Option flag) => IsTyped(flag) || IsSet(EtcdVariables.NameOf(flag));

    /// <summary>Lists the settings that have no effect, with one line for each reason.</summary>
    public IEnumerable<string> Warnings()
    {
        string[] known = [.. _served.Concat(_others).Select(EtcdVariables.NameOf)];
        (string Reason, IEnumerable<string> Names)[] ignored =
        [
            (
                "flags have priority over variables, so these variables are ignored",
                _served.Concat(_others).Where(IsTyped).Select(EtcdVariables.NameOf).Where(IsSet)),
            (
                "empty variables count as not set",
                _served.Select(EtcdVariables.NameOf).Where(name => _variables.GetValueOrDefault(name) is "")),
            (
                "these etcd settings have no effect here",
                _others.Where(other => OtherEtcdFlags.Consequence(other.Name) is null).Select(WithoutEffect).OfType<string>()),
            (
                "etcd has no such variables, so they are ignored",
                _variables.Keys.Except(known).Order(StringComparer.Ordinal).Select(name => WithHint(name, known))),
        ];
        return _fileWarnings.Concat(Lines(ignored)).Concat(_others.Select(MissingProtection).OfType<string>());
    }

    private string? MissingProtection(Option<string?> other) =>
        WithoutEffect(other) is { } name && OtherEtcdFlags.Consequence(other.Name) is { } consequence
            ? $"{name} has no effect here: {consequence}"
            : null;

    private static IEnumerable<string> Lines(params (string Reason, IEnumerable<string> Names)[] ignored) =>
        ignored.Where(each => each.Names.Any()).Select(each => $"{each.Reason}: {string.Join(", ", each.Names)}");

    private static string WithHint(string name, IEnumerable<string> known) =>
        known.FirstOrDefault(meant => Nearest.Mistakes(name, meant) <= name.Length / 6) is { } meant
            ? $"{name} (did you mean {meant}?)"
            : name;

    private string? WithoutEffect(Option<string?> other) =>
        Given(other) is var (name, value) && OtherEtcdFlags.IsWithoutEffect(other.Name, value) ? name : null;

    private bool IsTyped(Option flag) => _typed.GetResult(flag) is { Implicit: false };

    private bool IsSet(string variable) => _variables.GetValueOrDefault(variable) is { Length: > 0 };

    /// <summary>Returns the flag or variable that sets an option, and its value; null if neither is set.</summary>
    private (string Name, string Value)? Given(Option<string?> flag)
    {
        if (IsTyped(flag)) return (flag.Name, _typed.GetValue(flag) ?? "");
        string variable = EtcdVariables.NameOf(flag);
        return IsSet(variable) ? (variable, _variables[variable]) : null;
    }
}
