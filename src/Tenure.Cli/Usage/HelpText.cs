using System.Collections;
using System.CommandLine;
using System.CommandLine.Help;
using System.Globalization;
using Tenure.Cli.Backends;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Usage;

/// <summary>
/// Writes the pages of help. The library's own cannot group commands or move options to another page, and its widest option
/// leaves little room for all descriptions.
/// </summary>
/// <param name="width">Longer lines are wrapped.</param>
internal sealed class HelpText(int width)
{
    /// <summary>Where the descriptions begin.</summary>
    private const int Column = 28;

    private const int MinWidth = 60;

    private const string AboutTime =
        "TIME is a duration such as 500ms, 30s, 5m or 1h30m. If an option names a unit, a number alone has that unit.";

    private readonly List<string> _lines = [];

    /// <summary>Programs that read the help get each option in one line.</summary>
    public static HelpText ForConsole() => new(Console.IsOutputRedirected ? int.MaxValue : Math.Max(Console.WindowWidth - 1, MinWidth));

    public string OfBackends()
    {
        AddProse(ElectionPlace.About);
        AddSection("Backends", ElectionPlace.Summaries);
        AddSection("Options", ElectionPlace.Places.Select(Row));
        return Text();
    }

    public string Of(Command command)
    {
        Option[] options = [.. command.Options.Where(option => !option.Hidden).Except(ElectionPlace.Places)];
        AddProse(command.Description ?? "");
        AddProse($"\nUsage:\n  {UsageOf(command)}");
        AddSection("Arguments", command.Arguments.Where(argument => !argument.Hidden).Select(Row));
        (string, IList<Command>)[] groups = command is RootCommand ? CommandLine.Groups : [("Commands", command.Subcommands)];
        foreach ((string title, IList<Command> commands) in groups) AddSection(title, commands.Where(each => !each.Hidden).Select(Row));
        AddSection("Options", options.Where(option => option is not HelpOption).Select(Row).Append(("-h, --help", "Show this help.")));
        // Readers and scripts search a command's help for a flag, so it names them all.
        if (command.Options.Intersect(ElectionPlace.Places).Select(option => option.Name).ToArray() is [_, ..] places)
            AddProse($"\nOptions of the backends, which `tenure help backends` describes:\n  {string.Join(", ", places)}");
        if (options.Any(option => option.HelpName?.Split('|')[0] == TimeUnit.HelpName)) AddProse($"\n{AboutTime}");
        return Text();
    }

    private static string UsageOf(Command command)
    {
        string[] arguments = [.. command.Arguments.Where(argument => !argument.Hidden).Select(UsageOf)];
        string[] words = command.Subcommands.Count > 0 ? [.. arguments, "[command]", "[options]"]
            : command.Name == "run" ? [arguments[0], "[options]", "--", arguments[1]]
            : [.. arguments, "[options]"];
        return $"{UsageProblem.Path(command)} {string.Join(' ', words)}";
    }

    private static string UsageOf(Argument argument)
    {
        string text = $"<{argument.Name}>" + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{text}]" : text;
    }

    private static (string, string) Row(Command command) => (command.Name, command.Description?.Split('\n')[0] ?? "");

    private static (string, string) Row(Argument argument) => (
        $"<{argument.HelpName ?? argument.Name}>",
        argument.Description + Default(argument.HasDefaultValue ? argument.GetDefaultValue() : null));

    private static (string, string) Row(Option option)
    {
        bool isSwitch = option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0;
        string label = isSwitch ? option.Name : $"{option.Name} <{option.HelpName ?? option.Name.TrimStart('-')}>";
        string note = option.Required ? " [required]" : Default(option.HasDefaultValue && !isSwitch ? option.GetDefaultValue() : null);
        return (label, option.Description + note);
    }

    private static string Default(object? value)
    {
        string? text = value is IList list ? string.Join('|', list.Cast<object>()) : Convert.ToString(value, CultureInfo.InvariantCulture);
        return string.IsNullOrEmpty(text) ? "" : $" [default: {text}]";
    }

    private string Text() => string.Concat(_lines.Select(line => line.TrimEnd() + Environment.NewLine));

    private void AddProse(string text)
    {
        foreach (string line in text.ReplaceLineEndings("\n").Split('\n')) AddWrapped(line, indent: line.Length - line.TrimStart().Length);
    }

    private void AddSection(string title, IEnumerable<(string Label, string Text)> entries)
    {
        (string Label, string Text)[] rows = [.. entries.Select(row => ($"  {row.Label}  ", row.Text))];
        if (rows is []) return;
        _lines.AddRange(["", $"{title}:"]);
        int column = Math.Min(rows.Max(row => row.Label.Length), Column);
        foreach ((string label, string text) in rows) AddWrapped(label.PadRight(column) + text, column);
    }

    private void AddWrapped(string line, int indent)
    {
        while (line.Length > width && line.LastIndexOf(' ', width) is var end && end > indent)
        {
            _lines.Add(line[..end]);
            line = new string(' ', indent) + line[end..].TrimStart();
        }

        _lines.Add(line);
    }
}
