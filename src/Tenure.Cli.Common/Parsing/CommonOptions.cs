using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace Tenure.Cli.Parsing;

/// <summary>Options that several commands share, with their rules.</summary>
internal static class CommonOptions
{
    /// <summary>The variable with the endpoints for etcd's own client. If the user has set it, we use the same cluster.</summary>
    public const string EndpointsVariable = "ETCDCTL_ENDPOINTS";

    /// <summary>The variable with the ledger's file. <c>tenure run</c> sets it for the command and its writes at fences.</summary>
    public const string LedgerVariable = "TENURE_LEDGER";

    /// <summary>The library's durations must be shorter than a day.</summary>
    public const int MaxSeconds = 86_399;

    public static Option<string[]> Endpoints() => new("--endpoints")
    {
        Description =
            $"Client URLs of the cluster's members, separated by commas; by default ${EndpointsVariable}, or http://127.0.0.1:2379.",
        HelpName = "URL,…",
        DefaultValueFactory = EndpointsOfEnvironment,
        CustomParser = result => Endpoints(result, "--endpoints", Text(result)),
    };

    public static Option<bool> Json() => new("--json")
    {
        Description = "Write one JSON object per line.",
    };

    /// <summary>The file for the events that show later who led when, and why that changed.</summary>
    public static Option<string?> Ledger() => new("--ledger")
    {
        Description = $"Append each event to this file, as one line of JSON; by default ${LedgerVariable}. "
            + "Several processes can use the same file.",
        HelpName = "FILE",
        DefaultValueFactory = result =>
            Environment.GetEnvironmentVariable(LedgerVariable) is { Length: > 0 } file ? NewFile(result, LedgerVariable, file) : null,
        CustomParser = result => NewFile(result, "--ledger"),
    };

    /// <summary>Confirms that no other machine uses a directory whose file system may not be a disk of this machine.</summary>
    public static Option<bool> OnlyThisMachine() => new("--only-this-machine")
    {
        Description =
            "Confirm that no other machine uses the directory. This is needed if its file system may not be a disk of this machine.",
    };

    /// <summary>The URLs of a member, separated by commas.</summary>
    public static Option<ServerUrl[]> PeerUrls(string description) => new("--peer-urls")
    {
        Description = description,
        HelpName = "URL,…",
        Required = true,
        CustomParser = result => ParseUrls(result, "--peer-urls", Text(result), mayLackScheme: false),
    };

    /// <summary>A list of a server's own URLs, in which port 0 means any free port.</summary>
    /// <param name="allowsSockets">Whether a URL may name a Unix domain socket.</param>
    public static Option<ServerUrl[]> OwnUrls(string name, string description, bool allowsSockets = false) => new(name)
    {
        Description = description,
        HelpName = "URL,…",
        CustomParser = result => [.. List(Text(result))!.SelectMany(text =>
            allowsSockets && ServerUrl.OfSocket(text) is { } socket
                ? [socket]
                : ParseUrls(result, name, text, mayLackScheme: false, allowsAnyPort: true))],
    };

    /// <summary>A whole number within limits. The unit is a word such as <c>bytes</c>.</summary>
    public static Option<int> Number(string name, string description, int min, int max, int otherwise, string unit = "") => new(name)
    {
        Description = $"{description} [{min}-{max}{(unit.Length > 0 ? " " + unit : "")}]",
        HelpName = "N",
        DefaultValueFactory = _ => otherwise,
        CustomParser = result =>
        {
            string text = Text(result);
            if (int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number)
                && number >= min && number <= max) return number;
            result.AddError($"{name} '{text}': it must be a whole number{(unit.Length > 0 ? " of " + unit : "")} from {min} to {max}");
            return otherwise;
        },
    };

    /// <summary>A duration within limits, in whole seconds.</summary>
    public static Option<int> Seconds(string name, string description, int min, int max, int otherwise) =>
        TimeUnit.Seconds.Flag(name, description, min, max, otherwise);

    /// <summary>A duration whose default depends on the backend. Its value is 0 if it is not given.</summary>
    public static Option<int> OptionalSeconds(string name, string description, int min, int max)
    {
        Option<int> option = Seconds(name, description, min, max, otherwise: 0);
        option.DefaultValueFactory = null;
        return option;
    }

    /// <summary>A whole number within limits that has no default.</summary>
    public static Option<int> OptionalNumber(string name, string description, int min, int max)
    {
        Option<int> option = Number(name, description, min, max, otherwise: 0);
        option.DefaultValueFactory = null;
        return option;
    }

    /// <summary>A number that tokens can be lifted above.</summary>
    public static Option<long> TokenNumber(string name, string description, long min = 0) => new(name)
    {
        Description = description,
        HelpName = "NUMBER",
        CustomParser = result =>
        {
            string text = Text(result);
            if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number)
                && number >= min && number <= TokenOffset.Max) return number;
            result.AddError($"{name} '{text}': it must be the number of a token, from {min} to {TokenOffset.Max}");
            return 0;
        },
    };

    /// <summary>A range of seeds.</summary>
    public static Option<SeedRange?> Seeds(string description) => new("--seeds")
    {
        Description = description,
        HelpName = "A..B",
        CustomParser = result =>
        {
            string text = Text(result);
            if (!SeedRange.TryParse(text, out SeedRange? range, out string problem)) result.AddError($"--seeds '{text}': {problem}");
            return range;
        },
    };

    /// <summary>A text, which a function such as <see cref="NotEmpty"/> may check. That gets the option's name for its message.</summary>
    public static Option<string?> Value(
        string name, string? helpName, string description, Func<ArgumentResult, string, string>? read = null) => new(name)
        {
            Description = description,
            HelpName = helpName,
            CustomParser = result => read is null ? Text(result) : read(result, name),
        };

    /// <summary>A text that must keep a rule.</summary>
    public static Option<string?> Checked(string name, string helpName, string description, Predicate<string> isValid, string rule) =>
        Value(name, helpName, description, (result, _) => Check(result, name, isValid, rule));

    /// <summary>One of several words, without a default.</summary>
    public static Option<string?> OneOf(string name, string description, string[] choices) =>
        Checked(name, string.Join('|', choices), description, choices.Contains, $"it must be one of {string.Join(", ", choices)}");

    /// <summary>One of several words.</summary>
    public static Option<string> Choice(string name, string description, string otherwise, params string[] choices)
    {
        Option<string?> option = OneOf(name, description, choices);
        option.DefaultValueFactory = _ => otherwise;
        return option!;
    }

    /// <summary>A duration with a unit, as etcd's flags have it.</summary>
    public static Option<TimeSpan?> Time(string name, string description, Predicate<TimeSpan> isValid, string rule) => new(name)
    {
        Description = description,
        HelpName = TimeUnit.HelpName,
        CustomParser = result =>
        {
            string text = Text(result);
            if (!DurationUnits.TryParse(text, out TimeSpan time) || !isValid(time)) result.AddError($"{name} '{text}': {rule}");
            return time;
        },
    };

    /// <summary>An election's name, which is also the scope of its tokens.</summary>
    public static Argument<string> Election() => new("ELECTION")
    {
        Description = "The election's name.",
        CustomParser = result => Name(result, "the election's name"),
    };

    /// <summary>A name that can be part of a token.</summary>
    public static string Name(ArgumentResult result, string what)
    {
        string text = Text(result);
        if (!FencingToken.IsName(text))
            result.AddError($"{what} must have 1 to {FencingToken.MaxNameLength} characters and no control characters");
        return text;
    }

    /// <summary>A text that must not be empty, such as a path.</summary>
    public static string NotEmpty(ArgumentResult result, string what) =>
        Check(result, what, text => !string.IsNullOrWhiteSpace(text), "it must not be empty");

    /// <summary>The name of the table of fences in a database.</summary>
    public static string FenceTableName(ArgumentResult result, string what) =>
        Check(result, what, FenceTable.IsName, "it must be table or schema.table, with letters, digits and _");

    /// <summary>Returns the typed text, and reports it with the rule if it is not valid.</summary>
    public static string Check(ArgumentResult result, string what, Predicate<string> isValid, string rule)
    {
        string text = Text(result);
        if (!isValid(text)) result.AddError($"{what} '{text}': {rule}");
        return text;
    }

    /// <summary>A file that the command writes. Its directory must exist.</summary>
    public static string NewFile(ArgumentResult result, string what) => NewFile(result, what, Text(result));

    private static string NewFile(ArgumentResult result, string what, string file)
    {
        string directory = Path.GetDirectoryName(file) ?? file;
        if (file is "" or "-" || Directory.Exists(file)) result.AddError($"{what} '{file}': it must name a file");
        else if (directory.Length > 0 && !Directory.Exists(directory))
            result.AddError($"{what} '{file}': there is no directory '{directory}'");
        return file;
    }

    /// <summary>Reads Go's words for true and false. Returns null for any other text.</summary>
    public static bool? ParseSwitch(string word) => word switch
    {
        "1" or "t" or "T" or "true" or "True" or "TRUE" => true,
        "" or "0" or "f" or "F" or "false" or "False" or "FALSE" => false,
        _ => null,
    };

    /// <summary>Splits a text at its commas.</summary>
    public static string[]? List(string? text) => text?.Split(',', StringSplitOptions.TrimEntries);

    /// <summary>The text that the user typed for the option or argument.</summary>
    public static string Text(ArgumentResult result) => result.Tokens[0].Value;

    /// <summary>The same for a list. If the user typed its flag several times, all values count.</summary>
    public static string Joined(ArgumentResult result) => string.Join(',', result.Tokens.Select(token => token.Value));

    private static string[] EndpointsOfEnvironment(ArgumentResult result)
    {
        if (!PlaceVariable.IsSet(EndpointsVariable)) return ["127.0.0.1:2379"];
        if (PlaceVariable.Problem(EndpointsVariable) is not { } problem)
            return Endpoints(result, EndpointsVariable, PlaceVariable.Read(EndpointsVariable)!);
        result.AddError(problem);
        return [];
    }

    /// <summary>
    /// Returns addresses without a scheme as they are. Whether they mean https depends on the variables for
    /// certificates.
    /// </summary>
    public static string[] Endpoints(ArgumentResult result, string source, string list)
    {
        ParseUrls(result, source, list, mayLackScheme: true);
        return list.Split(',', StringSplitOptions.TrimEntries);
    }

    private static ServerUrl[] ParseUrls(ArgumentResult result, string source, string list, bool mayLackScheme, bool allowsAnyPort = false)
    {
        List<ServerUrl> urls = [];
        foreach (string text in list.Split(',', StringSplitOptions.TrimEntries))
        {
            if (ServerUrl.TryParse(text, mayLackScheme, out ServerUrl? url, out string problem, allowsAnyPort)) urls.Add(url!);
            else result.AddError($"{source} '{text}': {problem}");
        }

        return [.. urls];
    }
}
