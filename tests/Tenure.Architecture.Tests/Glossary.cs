namespace Tenure.Architecture.Tests;

/// <summary>Words that the project does not use, each with the field's term to write instead.</summary>
internal static class Glossary
{
    /// <summary>For the manual, and for everything else.</summary>
    public static readonly Term[] Manual =
    [
        new("(stands?|stood|standing) still", "is paused, or stalls"),
        new("believ(es?|ed|ing)|belief", "considers itself leader, or steps down"),
        new("(stands?|stood|standing) for election", "campaigns"),
        new("(gives?|gave|giving) way", "hands over"),
        new("(hears?|heard) of", "is notified of"),
        new("(lost|slow|late) answers?|(does|do|did) not answer", "response, or respond"),
        new("tried again", "retried"),
        new("processor time", "CPU time"),
        new("mend(s|ed)?", "fix"),
        new("patience", "timeout"),
        new("troubles?", "error, or failure"),
        new("floors?", "layer"),
        new("desks?", "handler"),
        new("board|wish(es)?", "preference election, and request"),
        new("rehears(e[sd]?|ing|als?)", "warm-up"),
    ];

    /// <summary>For comments and test names. The manual needs some of these words in their everyday sense.</summary>
    public static readonly Term[] Source =
    [
        .. Manual,
        new("(un)?answer(s|ed|ing)?", "response, or respond"),
        new("told", "notified, signalled or reported"),
        new("(un)?heard|hears?", "receive, or contact"),
        new("strangers?", "foreign, untrusted or unauthenticated"),
    ];

    /// <summary>For identifiers. These words can be clear in a sentence, but are vague in a name.</summary>
    public static readonly Term[] Identifiers =
    [
        .. Source,
        new("ask(s|ed|ing|er)?", "request, or query"),
        new("tell(s|ing)?|said", "notify, report or log"),
        new("look(s|ed|ing)?(?! up)", "read, poll or check"),
        new("stands?|stood|standing", "campaign"),
        new("sight", "status, or snapshot"),
        new("(?<!at )(most|least)(?! loaded| recent)", "max, or min"),
    ];

    internal sealed class Term(string retired, string standard)
    {
        public Regex Retired { get; } = new($@"\b({retired})\b", RegexOptions.IgnoreCase | RegexOptions.Compiled);

        public string Standard => standard;
    }
}
