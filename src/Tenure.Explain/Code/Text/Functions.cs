namespace Tenure.Explain.Code.Text;

/// <summary>Which blocks of a file are the bodies of functions.</summary>
internal sealed class Functions
{
    /// <summary>The beginning of a function has at most so many lexemes.</summary>
    private const int LongestHeader = 300;

    private static readonly HashSet<string> Control = Names.Set(
        "if for foreach while switch catch synchronized using lock fixed try return when else do await throw yield case");

    private readonly SourceFile _file;
    private readonly Dictionary<int, int> _bodies = [];
    private readonly Dictionary<int, int> _functions = [];
    private readonly Dictionary<string, int> _named = [];
    private readonly Dictionary<int, string> _names = [];

    public Functions(SourceFile file)
    {
        _file = file;
        for (int index = 0; index < file.Count; index++)
        {
            if (file[index].Kind == LexemeKind.Open) Add(index);
        }
    }

    /// <summary>The body, of a function or a closure, that a lexeme is in; -1 outside of all.</summary>
    public int BodyOf(int index) => _bodies.GetValueOrDefault(_file.Block[index], -1);

    /// <summary>The body of the named function that a lexeme is in; -1 outside of all.</summary>
    public int FunctionOf(int index) => _functions.GetValueOrDefault(_file.Block[index], -1);

    /// <summary>The body of the one function of this name; -1 if there is none, or several.</summary>
    public int Named(string name) => _named.GetValueOrDefault(name, -1);

    /// <summary>The name of a function by its body, or empty.</summary>
    public string NameOf(int body) => _names.GetValueOrDefault(body, "");

    private void Add(int open)
    {
        int outer = _file.Block[open];
        int name = Name(open);
        _functions[open] = name >= 0 ? open : _functions.GetValueOrDefault(outer, -1);
        _bodies[open] = name >= 0 || IsClosure(open) ? open : _bodies.GetValueOrDefault(outer, -1);
        if (name >= 0) _names[open] = _file.Word(name);
        if (name >= 0) _named[_file.Word(name)] = _named.ContainsKey(_file.Word(name)) ? -1 : open;
    }

    /// <summary>Where the name of the function is that this block belongs to; -1 if it belongs to none.</summary>
    private int Name(int open)
    {
        int begin = _file.Begin[open];
        if (open - begin > LongestHeader) return -1;
        switch (_file.Language)
        {
            case Language.Python:
                if (_file.Word(begin) == "async") begin++;
                return _file.Word(begin) == "def" ? begin + 1 : -1;
            case Language.Go:
                if (_file.Word(begin) != "func") return -1;
                return _file[begin + 1].Is('(') ? _file.Partner[begin + 1] + 1 : begin + 1;
            default:
                return NameOfMethod(begin, open);
        }
    }

    private int NameOfMethod(int begin, int open)
    {
        for (int at = begin; at < open; at++)
        {
            Lexeme lexeme = _file[at];
            if (lexeme.Is('[') && _file.Partner[at] > at) at = _file.Partner[at];
            else if (lexeme.Sign is '=' or '.' && !IsInType(at)) return -1;
            else if (lexeme.Is('@')) at = EndOfAnnotation(at);
            // A tuple of C# is a type: `Task<(int, int)> CountAsync()`.
            else if (lexeme.Is('(') && _file.Partner[at] > at
                && (_file[_file.Partner[at] + 1].Kind == LexemeKind.Word || _file[_file.Partner[at] + 1].Is('>'))
                && !IsThrows(_file.Partner[at] + 1))
                at = _file.Partner[at];
            // A block within the brackets is an argument.
            else if (lexeme.Is('(')) return _file.Partner[at] > at && _file.Partner[at] < open && IsName(at - 1) ? NameBefore(at) : -1;
        }

        return -1;
    }

    /// <summary>Whether a dot comes between the parts of a type's name, before the name of the method.</summary>
    private bool IsInType(int at) => _file[at].Is('.') && _file[at + 1].Kind == LexemeKind.Word && !_file[at + 2].Is('(');

    private bool IsThrows(int at) => _file.Word(at) is "throws" or "where";

    private int EndOfAnnotation(int at)
    {
        while (_file[at + 1].Kind == LexemeKind.Word || _file[at + 1].Is('.'))
        {
            bool isLast = _file[at + 1].Kind == LexemeKind.Word && !_file[at + 2].Is('.');
            at++;
            if (isLast) break;
        }

        return _file[at + 1].Is('(') && _file.Partner[at + 1] > at ? _file.Partner[at + 1] : at;
    }

    private bool IsName(int at) =>
        (_file[at].Kind == LexemeKind.Word && !Control.Contains(_file.Word(at))
            && _file.Word(at - 1) is not ("new" or "class" or "record" or "struct")) || _file[at].Is('>');

    private int NameBefore(int open)
    {
        int at = open - 1;
        while (at > 0 && (_file[at].Sign is '>' or '<' or ',' || _file[at + 1].Sign is '>' or ',')) at--;
        return at;
    }

    private bool IsClosure(int open)
    {
        if (_file.Language != Language.Go) return _file[open - 1].Is('>') && _file[open - 2].Sign is '-' or '=';
        for (int at = open - 1; at > Math.Max(0, open - 40); at--)
        {
            if (_file.Word(at) == "func") return true;
            if (_file[at].Kind is LexemeKind.Open or LexemeKind.End || _file[at].Is('=')) return false;
            if (_file[at].Sign is ')' or '}' && _file.Partner[at] >= 0) at = _file.Partner[at];
        }

        return false;
    }
}
