using System.Text.RegularExpressions;
using Tenure.Explain.Lines;

namespace Tenure.Explain.Dialects;

/// <summary>Finds out which process a line of an application is about.</summary>
internal static partial class Speakers
{
    /// <summary>Words that come before a verb and name nobody.</summary>
    private static readonly HashSet<string> Nobody = new(StringComparer.OrdinalIgnoreCase)
    {
        "a", "an", "and", "am", "are", "as", "be", "been", "by", "candidate", "client", "debug", "election", "error",
        "fatal", "follower", "for", "from",
        "has", "have", "i", "info", "instance", "is", "it", "leader", "leadership", "lease", "lock", "main", "master",
        "node", "not", "notice", "now", "of",
        "on", "our", "primary", "process", "session", "store", "successfully", "the", "then", "this", "thread",
        "trace", "transaction", "warn", "warning",
        "was", "we", "worker", "write", "stdout", "stderr", "gc", "jvm", "system", "after", "before", "its", "new",
        "old", "again", "finally", "just", "someone", "somebody", "standby", "standing", "another", "true", "false",
        "none", "null", "unknown", "up", "since", "until", "while", "that",
    };

    /// <summary>Returns the name in the first column, behind the time and the level. Brackets mostly hold a thread.</summary>
    public static string? In(Entry entry)
    {
        if (First().Match(entry.Message) is not { Success: true } match)
            return entry.Field("node", "instance", "worker", "hostname", "host", "pod", "component", "candidate");
        string name = match.Groups["name"].Value;
        return IsName(name) ? name : null;
    }

    /// <summary>Returns the name right before a verb: <c>leaderB won</c>.</summary>
    /// <param name="message">The message.</param>
    /// <param name="at">Where the verb begins.</param>
    /// <param name="isColumn">Whether the name may be a thread or a part of a program: it is an ordinary word, or stands apart.</param>
    public static string? Before(string message, int at, out bool isColumn)
    {
        isColumn = message[..at].TrimEnd().EndsWith(':') || message[..at].TrimEnd().EndsWith(']');
        string word = message[..at].TrimEnd(' ', '\'', '"', ':', '-', '>');
        word = word[(word.LastIndexOfAny([' ', '\'', '"', '[', '(']) + 1)..].TrimEnd(']', ')');
        isColumn |= !IsIdentifier(word);
        return IsName(word) && (IsIdentifier(word) || char.IsAsciiLetterUpper(word[0])) ? word : null;
    }

    /// <summary>Whether a word cannot be an ordinary one of a sentence: <c>n1</c>, <c>web-a</c>, <c>leaderB</c>.</summary>
    public static bool IsIdentifier(string word) => word.Any(letter => char.IsAsciiDigit(letter) || letter is '-' or '_')
        || (word.Length > 1 && char.IsAsciiLetterLower(word[0]) && char.IsAsciiLetterUpper(word[^1]));

    public static bool IsName(string word) =>
        word.Length > 0 && char.IsAsciiLetter(word[0]) && !Nobody.Contains(word) && !IsLogger(word) && !Thread().IsMatch(word);

    /// <summary>Names such as billing.leader and com.acme.Job belong to parts of a program.</summary>
    private static bool IsLogger(string word) => word.Contains('.', StringComparison.Ordinal) && !word.Any(char.IsAsciiDigit);

    /// <remarks>A level, a process number and signs may come before the name.</remarks>
    [GeneratedRegex(
        @"^(?>[A-Z],\ |\#?\d+\]?\ |[\W\d]+|(?:TRACE|DEBUG|INFO|NOTICE|WARN(?:ING)?|ERROR|FATAL|CRIT(?:ICAL)?)\b)*"
        + @"(?:(?<name>[A-Za-z][\w.-]*)(?=\ {2,}|:\ |\ \||\t|\ >))",
        RegexOptions.CultureInvariant)]
    private static partial Regex First();

    [GeneratedRegex(
        @"^(?:main|http|nio|pool-\d|thread|exec|scheduling|task|worker-thread|forkjoin)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Thread();
}
