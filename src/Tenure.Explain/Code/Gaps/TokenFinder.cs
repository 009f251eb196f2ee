using Tenure.Explain.Code.Tables;
using Tenure.Explain.Code.Text;

namespace Tenure.Explain.Code.Gaps;

/// <summary>Decides whether an expression carries a fencing token.</summary>
internal sealed class TokenFinder(SourceFile file, Variables variables, LockVariables locks)
{
    private static readonly HashSet<string> Random = Names.Set("uuid uuid4 guid secrets random rand urandom");

    /// <summary>A plain <c>token</c> is a fencing token if it comes from a call with one of these words.</summary>
    private static readonly HashSet<string> Sources =
        Names.Set("acquire lock locks lease leases leader campaign elect fence fencing incr increment next counter");

    private readonly Dictionary<(string, string), Safety> _names = [];
    private readonly bool _hasTokenType = file.Contains("FencingToken");

    public Safety In(int from, int to)
    {
        Safety best = Safety.None;
        bool hasCredential = false;
        (int From, int To) condition = (0, -1);
        foreach (int at in variables.Trace(from, to))
        {
            if (file.Word(at) is "where" or "Where" or "filter" or "lte" && file[at + 1].Is('(')) condition = (at, file.Partner[at + 1]);
            if (file.Text(at) is "$lte" or "$lt") condition = (at, at + 4);
            Safety safety = file[at].Kind == LexemeKind.Text ? InText(at) : IsLockResult(at) ? Safety.PossibleToken : At(at);
            if (safety > Safety.None && at > condition.From && at <= condition.To) return Safety.Compared;
            if (safety > best) best = safety;
            hasCredential |= file.Text(at).StartsWith("Bearer") || file.Text(at) is "Authorization";
        }

        return best == Safety.PossibleToken && hasCredential ? Safety.None : best;
    }

    /// <summary>What one name is, judged also by its type and its value.</summary>
    public Safety At(int at)
    {
        Safety safety = Named(at);
        if (_hasTokenType && variables.TypesOf(file.Word(at), 0).Contains("FencingToken")) return Safety.Token;
        if (safety is not (Safety.PossibleToken or Safety.Token)) return safety;
        string word = file.Word(at), owner = Owner(at);
        if (word.Contains("fenc", StringComparison.OrdinalIgnoreCase) && safety == Safety.Token) return safety;
        if (locks.HasNoToken(owner) || IsOtherType(owner)) return Safety.None;
        if (file[at + 1].Is('(')) return safety == Safety.Token || (owner.Length > 0 && file[at + 2].Is(')')) ? safety : Safety.None;
        int[] value = [.. variables.ValuesOf(at).SelectMany(range => variables.Trace(range.From, range.To))];
        if (value.Length == 0)
        {
            bool isLambda = file.Language == Language.CSharp && (file.Contains($"{word} =>") || file.Contains($"{word}) =>"));
            bool isKey = safety == Safety.PossibleToken && file[at + 1].Sign is '=' or ':';
            return isKey || (owner.Length == 0 && (isLambda || IsOtherType(word))) ? Safety.None : safety;
        }

        string[] words = [.. value.SelectMany(part => Names.Split(file.Word(part)))];
        if (words.Any(Random.Contains) || value.Any(part => Named(part) == Safety.OtherToken || locks.HasNoToken(Owner(part))))
            return Safety.None;
        // A lock that is built on random values returns the name of its owner, and no number.
        if (words.Contains("acquire") && !Random.Any(file.Contains)) return Safety.Token;
        bool isCopied = !value.Any(part => file[part].Is('(') || file[part].Kind == LexemeKind.Text);
        return safety == Safety.Token || isCopied || words.Any(Sources.Contains) ? safety : Safety.None;
    }

    private Safety Named(int at)
    {
        if (file[at].Kind != LexemeKind.Word) return Safety.None;
        (string Word, string Owner) key = (file.Word(at), Owner(at));
        if (locks.Numbers.Contains(key.Word)) return Safety.Token;
        return _names.TryGetValue(key, out Safety safety) ? safety : _names[key] = TokenNames.Of(key.Word, key.Owner);
    }

    private string Owner(int at) => file[at - 1].Is('.') ? file.Word(at - 2) : "";

    private bool IsOtherType(string name) => variables.TypesOf(name, 0)
        .Any(type => type.Contains("Cancellation") || type.EndsWith("TokenSource") || TokenNames.Of(type) == Safety.OtherToken);

    /// <summary>Whether this is the whole result of an unknown lock, which is passed on under any name.</summary>
    private bool IsLockResult(int at) => file[at + 1].Sign is ',' or ')' or '}' && Named(at) == Safety.None && file.Word(at) != "ctx"
        && variables.ValuesOf(at) is [var (from, to)] && Enumerable.Range(from, Math.Min(to - from + 1, 8))
            .Any(part => Names.First(file.Word(part)) == "acquire" && Call.At(file, part) is { } call
                && locks.Takes(call) is { Library: null });

    private Safety InText(int at)
    {
        if (TokenNames.OfHeader(file.Text(at)) is >= Safety.Token and var header) return header;
        return !file.HasHoles(at) ? Safety.None : file.Text(at).ToString().Split('{').Skip(1)
            .Select(hole => TokenNames.Of(hole.Split('}', ':')[0].Replace('.', '_'))).Append(Safety.None).Max();
    }
}
