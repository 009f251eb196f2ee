namespace Tenure.Explain.Code.Text;

/// <summary>A call of a method or function.</summary>
/// <param name="Name">Where its name is.</param>
/// <param name="Start">Where the expression begins that it is called on.</param>
/// <param name="Open">Where its arguments begin.</param>
/// <param name="Close">Where they end.</param>
/// <param name="Receivers">The names before the method, the nearest first: of <c>a.b().c()</c>, <c>b</c> and <c>a</c>.</param>
internal readonly record struct Call(int Name, int Start, int Open, int Close, IReadOnlyList<string> Receivers)
{
    /// <summary>Longer chains are generated.</summary>
    private const int MaxReceivers = 12;

    /// <summary>So many lexemes may come between the angle brackets of a type.</summary>
    private const int LongestType = 12;

    /// <summary>Words that may come before a call. After any other word, a name is declared.</summary>
    private static readonly HashSet<string> Before = Names.Set(
        "return await new else in is throw raise yield go defer not and or if elif while with from range case do lambda assert "
        + "select out ref");

    /// <summary>The call whose name is here; null if there is none, or if the name is declared here.</summary>
    public static Call? At(SourceFile file, int name)
    {
        if (IsDeclared(file, name)) return null;
        int open = file[name + 1].Is('<') ? AfterType(file, name + 1) : name + 1;
        if (!file[open].Is('(') || file.Partner[open] < 0) return null;
        List<string> receivers = [];
        int start = Chain(file, name, receivers);
        return new Call(name, start, open, file.Partner[open], receivers);
    }

    private static bool IsDeclared(SourceFile file, int name)
    {
        if (file[name - 1].Kind == LexemeKind.Word) return !Before.Contains(file.Word(name - 1));
        int begin = file.Begin[name];
        if (file.Language == Language.Go)
            return file.Word(begin) == "func" && file[begin + 1].Is('(') && file.Partner[begin + 1] == name - 1;
        // After a type such as `Task<int>`, but not after the arrow of a closure.
        return file.Language != Language.Python && file[name - 1].Is('>') && file[name - 2].Sign is not ('=' or '-');
    }

    private static int AfterType(SourceFile file, int at)
    {
        int end = at + LongestType;
        while (at < end && (file[at].Kind == LexemeKind.Word || file[at].Sign is '<' or '>' or ',' or '.' or '?' or '[' or ']')) at++;
        return file[at - 1].Is('>') ? at : -1;
    }

    private static int Chain(SourceFile file, int name, List<string> receivers)
    {
        int start = name;
        while (receivers.Count < MaxReceivers && file[start - 1].Is('.'))
        {
            int at = start - 2;
            while (file[at].Sign is '?' or '!') at--;
            while (file[at].Sign is ')' or ']' && file.Partner[at] >= 0) at = file.Partner[at] - 1;
            if (file[at].Kind != LexemeKind.Word) return at + 1;
            receivers.Add(file.Word(at));
            start = at;
        }

        return start;
    }
}
