using Tenure.Explain.Findings;

namespace Tenure.Explain.Code.Text;

/// <summary>A file of code: its lexemes, and how its brackets and statements fit together.</summary>
internal sealed class SourceFile
{
    /// <summary>Larger files are generated, and nobody fixes them.</summary>
    public const int MaxCharacters = 16 << 20;

    /// <summary>A line of a longer statement is no help to a reader.</summary>
    private const int LongestQuote = 160;

    private readonly string _text;
    private readonly List<Lexeme> _lexemes;
    private readonly Dictionary<string, bool> _searches = [];

    public SourceFile(string path, Language language, string text)
    {
        (Path, Language, _text) = (path, language, text);
        _lexemes = Lexer.Read(text, language);
        Partner = new int[_lexemes.Count];
        Block = new int[_lexemes.Count];
        Begin = new int[_lexemes.Count];
        Match();
    }

    public string Path { get; }

    public Language Language { get; }

    public int Count => _lexemes.Count;

    /// <summary>For each bracket, the one at its other end; -1 if it has none.</summary>
    public int[] Partner { get; }

    /// <summary>For each lexeme, where the innermost block around it opens; -1 outside of all blocks.</summary>
    public int[] Block { get; }

    /// <summary>For each lexeme, where its statement begins.</summary>
    public int[] Begin { get; }

    public Lexeme this[int index] => (uint)index < (uint)_lexemes.Count ? _lexemes[index] : default;

    public string Word(int index) => this[index].Word ?? "";

    /// <summary>The text between the quotation marks, or empty.</summary>
    public ReadOnlySpan<char> Text(int index) =>
        this[index] is { Kind: LexemeKind.Text } text ? _text.AsSpan(text.Start, text.Length).TrimStart("@$rbfuRBFU").Trim("\"'`") : [];

    /// <summary>Whether a text has places for values, as in <c>$"{x}"</c>.</summary>
    public bool HasHoles(int index) => this[index].Kind == LexemeKind.Text && _text[this[index].Start] is '$' or '@' or 'f' or 'F' or 'r';

    public bool Contains(string text) =>
        _searches.TryGetValue(text, out bool found) ? found : _searches[text] = _text.Contains(text, StringComparison.Ordinal);

    /// <summary>The last lexeme of the block that opens here.</summary>
    public int CloseOf(int open) => open >= 0 && Partner[open] >= 0 ? Partner[open] : Count - 1;

    public string Quote(int line)
    {
        int first = Sorted.FirstWhere(_lexemes, lexeme => lexeme.Line >= line);
        if (first == Count) return "";
        int start = _text.LastIndexOf('\n', Math.Max(0, _lexemes[first].Start - 1)) + 1;
        int end = _text.IndexOf('\n', start);
        string quote = _text[start..(end < 0 ? _text.Length : end)].Trim();
        return quote.Length > LongestQuote ? $"{quote[..LongestQuote]}..." : quote;
    }

    private void Match()
    {
        Stack<(int Index, int Begin)> open = [];
        Dictionary<char, int> waiting = new() { ['('] = 0, ['['] = 0, ['{'] = 0 };
        int block = -1, begin = 0;
        for (int index = 0; index < _lexemes.Count; index++)
        {
            Lexeme lexeme = _lexemes[index];
            (Partner[index], Block[index], Begin[index]) = (-1, block, begin);
            if (lexeme.Sign is '(' or '[' or '{')
            {
                open.Push((index, begin));
                waiting[lexeme.Sign]++;
                if (lexeme.Kind == LexemeKind.Open) (block, begin) = (index, index + 1);
            }
            else if (lexeme.Sign is ')' or ']' or '}')
            {
                char other = lexeme.Sign switch { ')' => '(', ']' => '[', _ => '{' };
                // Where a bracket has no partner, the code is broken. We go on with what is closed.
                while (waiting[other] > 0 && open.TryPop(out var last))
                {
                    waiting[_lexemes[last.Index].Sign]--;
                    if (_lexemes[last.Index].Kind == LexemeKind.Open) block = Block[last.Index];
                    if (_lexemes[last.Index].Sign != other) continue;
                    (Partner[last.Index], Partner[index]) = (index, last.Index);
                    // A block within brackets is a function in the middle of a statement, which goes on behind it.
                    bool isInside = open.TryPeek(out var outer) && _lexemes[outer.Index].Kind != LexemeKind.Open;
                    if (lexeme.Kind == LexemeKind.Close) begin = isInside ? last.Begin : index + 1;
                    break;
                }
            }
            else if (lexeme.Kind == LexemeKind.End && !(open.TryPeek(out var around) && _lexemes[around.Index].Kind != LexemeKind.Open))
            {
                begin = index + 1;
            }
        }
    }
}
