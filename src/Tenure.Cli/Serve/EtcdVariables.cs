using System.Collections;
using System.CommandLine;
using System.CommandLine.Parsing;

namespace Tenure.Cli.Serve;

/// <summary>
/// The environment variables of etcd's server. Each flag <c>--some-flag</c> has a variable <c>ETCD_SOME_FLAG</c>, which
/// counts if the flag is missing. An empty variable counts as not set.
/// </summary>
internal static class EtcdVariables
{
    private const string Prefix = "ETCD_";

    /// <summary>The variables of this process.</summary>
    public static IReadOnlyDictionary<string, string> Present { get; } = Environment.GetEnvironmentVariables()
        .Cast<DictionaryEntry>()
        .Where(variable => ((string)variable.Key).StartsWith(Prefix, StringComparison.Ordinal))
        .ToDictionary(variable => (string)variable.Key, variable => (string)variable.Value!);

    public static string NameOf(Option flag) => Prefix + flag.Name.TrimStart('-').Replace('-', '_').ToUpperInvariant();

    /// <summary>Parses the variables as if the user had typed them as flags.</summary>
    /// <param name="flags">All flags that this server supports.</param>
    /// <exception cref="CommandFailedException">A variable is not valid. The message names the variable and the rule.</exception>
    public static ParseResult Read(IReadOnlyDictionary<string, string> variables, IReadOnlyList<Option> flags)
    {
        var command = new Command("serve");
        foreach (Option flag in flags) command.Add(flag);
        ParseResult parsed = command.Parse([
            .. flags.Where(flag => variables.GetValueOrDefault(NameOf(flag)) is { Length: > 0 })
                .Select(flag => $"{flag.Name}={variables[NameOf(flag)]}")]);
        return parsed.Errors.Count == 0 ? parsed : throw new UsageException(Describe(parsed.Errors[0]));
    }

    /// <summary>The error message of the flag, but with the variable's name.</summary>
    private static string Describe(ParseError error)
    {
        Option? flag = (error.SymbolResult as OptionResult)?.Option;
        string rule = flag is null ? error.Message : error.Message.Replace(flag.Name, NameOf(flag), StringComparison.Ordinal);
        return $"{rule.TrimEnd('.')} (see tenure serve --help)";
    }
}
