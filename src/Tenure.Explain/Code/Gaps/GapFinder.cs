using Tenure.Explain.Code.Tables;
using Tenure.Explain.Code.Text;

namespace Tenure.Explain.Code.Gaps;

/// <summary>Finds the writes of one file that a former leader could make.</summary>
internal sealed class GapFinder
{
    /// <summary>We follow a call into functions of the same file, and from there so many calls further.</summary>
    private const int MaxCalls = 3;

    /// <summary>We inspect so many writes and calls of each lock. Code with more is generated.</summary>
    private const int MaxSteps = 500;

    private readonly SourceFile _file;
    private readonly Functions _functions;
    private readonly KeepAlive _keepAlive;
    private readonly Dictionary<int, Write> _writes;
    private readonly List<Hold> _holds;

    /// <summary>Where the writes and the calls of this file's functions are, in order.</summary>
    private readonly List<int> _places;

    private readonly HashSet<Write> _reported = [];
    private int _steps;

    private GapFinder(SourceFile file)
    {
        (_file, _functions) = (file, new Functions(file));
        Variables variables = new(file, _functions);
        LockVariables locks = new(file, variables);
        _keepAlive = new KeepAlive(file, _functions);
        _writes = new WriteReader(file, _functions, variables, new TokenFinder(file, variables, locks), _keepAlive).Read()
            .ToDictionary(write => write.At);
        _holds = _writes.Count > 0 ? new HoldReader(file, _functions, variables, locks, _keepAlive).Read() : [];
        _places = [.. Enumerable.Range(0, file.Count).Where(at => _writes.ContainsKey(at) || CallsOwnFunction(at))];
    }

    public static IReadOnlyList<CodeFinding> Find(SourceFile file) => [.. new GapFinder(file).Find().OrderBy(found => found.Place.Number)];

    private List<CodeFinding> Find()
    {
        // A write under two locks belongs to the clearer one, and else to the inner one.
        List<CodeFinding> findings =
            [.. _holds.OrderByDescending(hold => hold.Certainty).ThenByDescending(hold => hold.From).Select(Under).OfType<CodeFinding>()];
        // The lock may be held by a caller in another file.
        foreach (IGrouping<int, Write> function in _writes.Values.GroupBy(write => _functions.FunctionOf(write.At)))
        {
            bool sends = function.Any(write => write.Safety > Safety.None);
            Write? write = function
                .Where(write => write.Safety == Safety.Token || (!sends && write.Token >= 0 && write.Token < function.Key))
                .MaxBy(write => write.IsOpen);
            if (write is not null && IsWork(write, null) && !function.Any(_reported.Contains)) findings.Add(Finding(null, write, -1, 0));
        }

        if (findings.Count == 0 && _keepAlive is { Calls: [var renewal, ..], Loss: >= 0 }
            && _writes.Values.All(write => write.Safety == Safety.None))
            findings.Add(new(null, Certainty.Likely, $"{NotSufficient()} {Sentences.Send}", Quote([_keepAlive.Loss, renewal]), []));
        return findings;
    }

    /// <summary>The clearest gap under a lock, or else a write that passes the token. One is enough: the same token closes all.</summary>
    private CodeFinding? Under(Hold hold)
    {
        _steps = 0;
        (Write Write, int Via)[] writes = [.. Within(hold.From, hold.To, MaxCalls)
            .Where(found => found.Write.Safety != Safety.Compared && IsWork(found.Write, hold) && _reported.Add(found.Write))];
        if (writes.Length == 0) return null;
        (Write write, int via) = writes.MaxBy(found => (found.Write.IsOpen, CertaintyOf(hold, found.Write, found.Via)));
        return Finding(hold, write, via, writes.Count(found => found.Write.IsOpen) - 1);
    }

    /// <summary>A function such as <c>renewLease</c> writes the lease itself, unless it takes a lock for its write.</summary>
    private bool IsWork(Write write, Hold? hold) => !_keepAlive.Maintains(_functions.NameOf(_functions.FunctionOf(write.At)))
        || (hold?.Kind == HoldKind.Lock && _functions.FunctionOf(hold.At) == _functions.FunctionOf(write.At));

    /// <param name="via">The call that leads to the write; -1 if the write is under the lock itself.</param>
    private CodeFinding Finding(Hold? hold, Write write, int via, int others)
    {
        Gap? gap = !write.IsOpen ? null
            : write.OnlyStores ? Gap.TokenNotCompared
            : hold?.Kind == HoldKind.Check ? Gap.CheckTrusted
            : write.Token >= 0 ? Gap.TokenNotSent : Gap.LeaseMayEnd;
        string message = Sentences.Of(gap, write, hold?.Kind, Line(hold?.At ?? -1));
        if (others > 0) message += others == 1 ? " One more write under it has a gap." : $" {others} more writes under it have a gap.";
        bool renews = _keepAlive.Calls.Count > 0, reacts = _keepAlive.Loss >= 0;
        if (hold is not null && (write.Safety == Safety.None ? renews || reacts : renews && reacts)) message += $" {NotSufficient()}";
        return new CodeFinding(
            gap,
            CertaintyOf(hold, write, via),
            message,
            Quote([hold?.At ?? -1, gap == Gap.TokenNotSent ? write.Token : -1, via, write.At]),
            gap is Gap.LeaseMayEnd or Gap.CheckTrusted && hold?.Library is { Token: { } token } library
                ? [$"With {library.Name}, the token is {token}."]
                : []);
    }

    private static Certainty CertaintyOf(Hold? hold, Write write, int via) =>
        ((Certainty[])[hold?.Certainty ?? Certainty.Likely, write.Certainty, via >= 0 ? Certainty.Likely : Certainty.Sure]).Min();

    private string NotSufficient() => Sentences.NotSufficient(Line(_keepAlive.Calls.FirstOrDefault(-1)), Line(_keepAlive.Loss));

    /// <summary>The writes between two lexemes, and in the functions of this file that are called there.</summary>
    private IEnumerable<(Write Write, int Via)> Within(int from, int to, int depth)
    {
        int first = _places.BinarySearch(from);
        for (int index = first < 0 ? ~first : first; index < _places.Count && _places[index] < to && _steps++ < MaxSteps; index++)
        {
            int at = _places[index], body = CallsOwnFunction(at) ? _functions.Named(_file.Word(at)) : -1;
            if (_writes.TryGetValue(at, out Write? own)) yield return (own, -1);
            if (body < 0 || depth == 0 || (body <= from && _file.CloseOf(body) >= from)) continue;
            foreach ((Write write, _) in Within(body, _file.CloseOf(body), depth - 1)) yield return (write, at);
        }
    }

    private bool CallsOwnFunction(int at)
    {
        if (_file[at].Kind != LexemeKind.Word || _functions.Named(_file.Word(at)) < 0) return false;
        // A function that is passed on will be called.
        bool isPassed = _file[at - 1].Sign is '(' or ',' && _file[at + 1].Sign is ')' or ',';
        // Another object's method of the same name is another method.
        return (isPassed || Call.At(_file, at) is not null) && (!_file[at - 1].Is('.') || _file.Word(at - 2) is "this" or "self" or "cls"
            || (_file.Language == Language.Go && _file.Word(at - 2).Length is > 0 and < 4 && !_file[at - 3].Is('.')));
    }

    private int Line(int at) => _file[at].Line;

    private CodeLine[] Quote(int[] places) =>
        [.. places.Where(at => at >= 0).Select(Line).Distinct().Select(line => new CodeLine(_file.Path, line, _file.Quote(line)))];
}
