using Tenure.Explain.Code.Tables;
using Tenure.Explain.Code.Text;

namespace Tenure.Explain.Code.Gaps;

/// <summary>Finds the writes of a file, and whether each carries the fencing token.</summary>
internal sealed class WriteReader(SourceFile file, Functions functions, Variables variables, TokenFinder tokens, KeepAlive keepAlive)
{
    /// <summary>So many lexemes of a call's arguments, or of a function's parameters, are read.</summary>
    private const int MaxArguments = 60;

    private static readonly HashSet<string> HttpMethods = Names.Set("post put patch delete methodpost methodput methodpatch methoddelete");
    private static readonly HashSet<string> Setters = Names.Set("set add try put header with append bind update");
    private static readonly HashSet<string> Fetches = Names.Set("fetchall fetchone fetchmany scalar scalars all first one mappings");

    /// <summary>Files, keys and addresses of which a late change does no harm.</summary>
    private static readonly HashSet<string> Harmless = Names.Set(
        "temp tmp temporary lock lockkey locker locks lease mutex log logs pid health heartbeat metrics telemetry login signin "
        + "oauth search");

    /// <summary>Code that expects one of these knows that the store refuses some writes.</summary>
    private static readonly HashSet<string> Refusals = Names.Set(
        "IntegrityError DuplicateKeyException DuplicateKeyError DbUpdateConcurrencyException OptimisticLockException StaleDataError "
        + "OptimisticLockingFailureException ObjectOptimisticLockingFailureException StaleObjectStateException ErrDuplicatedKey "
        + "VersionConflictDocumentException");

    private static readonly char[] Separators = [.. " /:.-{}?"];

    // The keys are the bodies of functions.
    private readonly HashSet<int> _refusing = [];
    private readonly HashSet<int> _fenced = [];
    private readonly Dictionary<int, int> _lastStatement = [];
    private readonly Dictionary<int, int> _tokens = [];

    public List<Write> Read()
    {
        List<Write> writes = [];
        for (int at = 0; at < file.Count; at++)
        {
            if (variables.Read(at) is >= 0 and var assigned) ReadToken(assigned);
            if (functions.NameOf(at).Length > 0) ReadParameters(at);
            if (file[at].Kind != LexemeKind.Word) continue;
            int function = functions.FunctionOf(at);
            if (Refusals.Contains(file.Word(at))) _refusing.Add(function);
            ReadToken(at);
            // A function that compares the token that it is given is the resource.
            if ((file[at + 1].Sign is '<' or '>' || file[at - 1].Is('>')) && _tokens.GetValueOrDefault(function, at) < function
                && tokens.At(at) == Safety.Token) _tokens[function] = -1;
            if (Call.At(file, at) is not { } call) continue;
            if (WriteOf(call, function) is { } write) writes.Add(write);
            else if (Setters.Contains(Names.First(file.Word(at)))) variables.Change(at, call.Close);
            else if (IsFence(call) && tokens.In(call.Open, call.Close) > Safety.None) _fenced.Add(function);
        }

        return [.. writes.Select(write =>
            _refusing.Contains(functions.FunctionOf(write.At)) ? write with { Certainty = Certainty.Possible } : write)];
    }

    /// <summary>A variable is judged again after its assignment, when its value is known.</summary>
    private void ReadToken(int at)
    {
        int function = functions.FunctionOf(at);
        if (function < 0 || _tokens.GetValueOrDefault(function, at) != at) return;
        if (tokens.At(at) == Safety.Token) _tokens[function] = at;
        else _tokens.Remove(function);
    }

    private void ReadParameters(int function)
    {
        for (int at = Math.Max(file.Begin[function], function - MaxArguments); at < function; at++)
        {
            bool isLeadership = file.Word(at) == "Leadership" && file.Language == Language.CSharp;
            if (!file[at + 1].Is('(') && (isLeadership || tokens.At(at) == Safety.Token)) _tokens[function] = at;
        }
    }

    private Write? WriteOf(Call call, int function)
    {
        string method = file.Word(call.Name);
        WriteRule? rule = WriteTable.Find(file, variables, call);
        // Whatever is called on an unknown object: a verb such as `save`, together with a token, is a write.
        if (rule is null && (!WriteTable.IsVerb(method) || Names.First(method) is "put" or "append" or "create" or "update")) return null;
        WriteKind kind = rule?.Kind ?? WriteKind.Record;
        SqlText? sql = kind is WriteKind.Statement or WriteKind.Query ? Statement(call, kind) : null;
        if (kind == WriteKind.Statement) _lastStatement[function] = sql is { Writes: false } ? call.Close : int.MaxValue;
        Safety safety = sql is { Compares: true } ? Safety.Compared : SafetyOf(call, kind);
        // A statement that compares the token protects the others of its transaction.
        if (safety == Safety.Compared && sql is { Writes: true } && tokens.In(call.Start, call.Close) > Safety.None) _fenced.Add(function);
        if ((rule is null && safety == Safety.None) || !Changes(call, kind, sql, function) || IsHarmless(call, kind, function)) return null;
        if ((_fenced.Contains(function) && kind <= WriteKind.Record) || (safety > Safety.None && IsFence(call))) safety = Safety.Compared;
        Certainty certainty = rule?.Certainty ?? Certainty.Possible;
        return new Write(
            call.Name,
            call.Receivers.Count > 0 && !file[call.Name - 2].Is(')') ? $"{call.Receivers[0]}.{method}" : method,
            sql is null && Names.Key(method) == "execute" ? Certainty.Likely : certainty,
            safety,
            sql is { Stores: true } && safety is Safety.PossibleToken or Safety.Token,
            _tokens.GetValueOrDefault(function, -1));
    }

    private Safety SafetyOf(Call call, WriteKind kind)
    {
        if (kind == WriteKind.Commit)
            return variables.ChangesBefore(call.Name).Select(change => tokens.In(change.From, change.To)).Append(Safety.None).Max();
        int end = call.Close;
        // Go's request gets its headers after it was made, up to the call that sends it.
        if (Names.Key(file.Word(call.Name)) == "newrequest")
        {
            int last = Math.Min(file.CloseOf(functions.BodyOf(call.Name)), end + (4 * MaxArguments));
            while (end < last && file.Word(end) is not ("Do" or "Send")) end++;
        }

        return (Safety)Math.Max((int)tokens.In(call.Start, call.Name - 1), (int)tokens.In(call.Open, end));
    }

    /// <summary>The statement in the first argument, or in the object that is executed; null if the code does not show it.</summary>
    private SqlText? Statement(Call call, WriteKind kind)
    {
        int end = call.Open + 1;
        for (int commas = file.Language == Language.Go ? 2 : 1; end < call.Close && (!file[end].Is(',') || --commas > 0);)
            end = Math.Max(end, file.Partner[end]) + 1;
        int[] trace = [.. variables.Trace(call.Open + 1, end), .. variables.Trace(call.Start, call.Name - 1)];
        for (int index = 0; index < trace.Length; index++)
        {
            // Builders such as SQLAlchemy's `select(Order)`, and constants such as `SELECT_ORDERS`.
            string word = kind == WriteKind.Statement ? file.Word(trace[index]) : "";
            if (word is "insert" or "update" or "delete") return new SqlText(Writes: true);
            if (Names.First(word) == "select" && Names.Key(file.Word(call.Name)) is "exec" or "execute") return new SqlText(Writes: false);
            if (file[trace[index]].Kind == LexemeKind.Text
                && SqlText.Of(string.Join(' ', trace[index..].Select(at => file.Text(at).ToString()))) is { } sql) return sql;
        }

        return null;
    }

    /// <summary>Whether a call that can also read requests a change.</summary>
    private bool Changes(Call call, WriteKind kind, SqlText? sql, int function) => (kind, Names.Key(file.Word(call.Name))) switch
    {
        _ when sql is { } statement => statement.Writes,
        (WriteKind.Query, _) => false,
        (WriteKind.Statement, "execute") =>
            call.Close > call.Open + 1 && !Enumerable.Range(call.Close, 8).Any(at => Fetches.Contains(file.Word(at))),
        // A connection only commits its statements, which are judged themselves. An ORM's session also writes objects.
        (WriteKind.Commit, "commit") => !_lastStatement.TryGetValue(function, out int end)
            || (call.Start - end > 8 && call.Receivers.Any(name => name.Contains("session"))),
        (WriteKind.Request, _) => variables.Trace(call.Open, call.Close)
            .Any(at => HttpMethods.Contains($"{file.Word(at)}{file.Text(at)}".ToLowerInvariant())),
        (_, "open") => call.Receivers.Count == 0
            && Arguments(call).Skip(1).Any(at => file.Text(at) is { Length: > 0 and < 4 } mode && mode.ContainsAny("wax+")),
        (_, "forpath") => call.Receivers.Any(name => name is "setData" or "create" or "delete"),
        _ => true,
    };

    private bool IsHarmless(Call call, WriteKind kind, int function) =>
        call.Receivers.SelectMany(Names.Split).Any(word => word is "lock" or "locks" or "locker" or "mutex" or "metrics")
        || IssuesToken(call)
        || (kind >= WriteKind.Named && (keepAlive.Maintains(functions.NameOf(function)) || Arguments(call).Any(NamesHarmless)));

    /// <summary>A lock without tokens gets them from a counter, as with Redis's <c>INCR</c>.</summary>
    private bool IssuesToken(Call call) => Names.Split(file.Word(call.Name)).Any(word => word is "incr" or "increment")
        && TokenNames.Of(variables.Assigned(call.Start)) is Safety.Token or Safety.PossibleToken;

    /// <summary>The key of a lock is harmless, but its token and its context say nothing about what is written.</summary>
    private bool NamesHarmless(int at)
    {
        if (file.Text(at).Length > 200 || tokens.At(at) != Safety.None || TokenNames.OfHeader(file.Text(at)) != Safety.None) return false;
        if (file[at + 1].Is('.') && Names.Key(file.Word(at + 2)) is not ("key" or "name" or "id" or "path")) return false;
        string[] words = [.. $"{file.Word(at)}{file.Text(at)}".Split(Separators).SelectMany(Names.Split)];
        return words.Any(Harmless.Contains) && !words.Contains("ctx");
    }

    private static IEnumerable<int> Arguments(Call call) =>
        Enumerable.Range(call.Open + 1, Math.Clamp(call.Close - call.Open - 1, 0, MaxArguments));

    /// <summary>Whether the call goes to a fence, such as Tenure's, whose purpose is to compare the token.</summary>
    private bool IsFence(Call call) => call.Receivers is [var receiver, ..]
        && variables.TypesOf(receiver, 0).Append(receiver).SelectMany(Names.Split).Any(word => word is "fence" or "fenced")
        && !variables.TypesOf(receiver, 0).Any(type => type.EndsWith("Lock"));
}
