using Tenure.Explain.Code.Tables;
using Tenure.Explain.Code.Text;

namespace Tenure.Explain.Code.Gaps;

/// <summary>Which headers with a fencing token a file sends and reads, and which addresses it serves.</summary>
internal sealed class HttpFacts
{
    private static readonly HashSet<string> Setters = Names.Set(
        "Set Add set add put header headers addHeader setHeader setRequestProperty TryAddWithoutValidation defaultHeader");

    private static readonly HashSet<string> Handlers = Names.Set(
        "HandleFunc Handle POST PUT PATCH DELETE MapPost MapPut MapPatch MapDelete PostMapping PutMapping PatchMapping "
        + "DeleteMapping HttpPost HttpPut HttpPatch HttpDelete route post put patch delete Post Put Patch Delete");

    public List<(string Header, CodeLine Line)> Sent { get; } = [];

    public HashSet<string> Read { get; } = new(StringComparer.OrdinalIgnoreCase);

    public List<(string Route, CodeLine Line)> Served { get; } = [];

    /// <summary>The parts of all addresses in a file that sends such a header.</summary>
    public HashSet<string> Called { get; } = new(StringComparer.OrdinalIgnoreCase);

    public static HttpFacts Of(SourceFile file)
    {
        HttpFacts facts = new();
        for (int at = 0; at < file.Count; at++)
        {
            if (file[at].Kind != LexemeKind.Text || file.Text(at) is not { Length: > 1 and < 200 } text) continue;
            if (text[0] == '/' && file[at - 1].Is('(') && Handlers.Contains(file.Word(at - 2)))
                facts.Served.Add((text.ToString(), Line(file, at)));
            else if (text.Contains('/')) facts.Called.UnionWith(Parts(text.ToString()));
            else if (text.Contains('-') && TokenNames.OfHeader(text) == Safety.Token) facts.Header(file, at, text.ToString());
        }

        return facts;
    }

    /// <summary>Finds handlers that get a token from this code base and ignore it.</summary>
    public static IEnumerable<CodeFinding> Ignored(IReadOnlyList<HttpFacts> files)
    {
        HashSet<string> read = new(files.SelectMany(file => file.Read), StringComparer.OrdinalIgnoreCase);
        foreach (HttpFacts sender in files)
        {
            foreach ((string header, CodeLine sent) in sender.Sent.Where(sent => !read.Contains(sent.Header)))
            {
                (string route, CodeLine handler) = files.SelectMany(file => file.Served)
                    .FirstOrDefault(served => Parts(served.Route).Any(sender.Called.Contains));
                if (handler is null) continue;
                string message = $"The handler of '{route}' never reads the header '{header}' that line {sent.Number} "
                    + $"of {sent.File} sends, so it accepts the write of a former leader. {Sentences.Compare}";
                yield return new CodeFinding(Gap.TokenNotCompared, Certainty.Likely, message, [sent, handler], []);
                break;
            }
        }
    }

    private static CodeLine Line(SourceFile file, int at) => new(file.Path, file[at].Line, file.Quote(file[at].Line));

    private static IEnumerable<string> Parts(string address) =>
        address.Split('/', '?').Where(
            part => part.Length > 3 && part.All(letter => char.IsLetter(letter) || letter is '-' or '_')
                && part is not ("http" or "https" or "localhost"));

    private void Header(SourceFile file, int at, string name)
    {
        bool isSent = file[at + 1].Is(':') || (file[at + 1].Is(',') && file[at - 1].Is('(') && Setters.Contains(file.Word(at - 2)));
        if (isSent) Sent.Add((name, Line(file, at)));
        else Read.Add(name);
    }
}
