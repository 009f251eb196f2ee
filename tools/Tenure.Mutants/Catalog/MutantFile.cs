using System.Text.RegularExpressions;

namespace Tenure.Mutants.Catalog;

/// <summary>
/// Reads a mutant's file. The file begins with lines of the form <c>key: value</c>; an indented line continues the
/// value before it. Each change follows with the name of the source file, the text between <c>--- text</c> and <c>---
/// replacement</c>, and the replacement up to <c>--- end</c>. Several changes of one source file need to name it only
/// once.
/// </summary>
internal sealed partial class MutantFile
{
    public const string Extension = ".mutant";

    private const string TextMark = "--- text";
    private const string ReplacementMark = "--- replacement";
    private const string EndMark = "--- end";

    private const string SourceFolder = "src/";

    private static readonly string[] Keys = ["name", "group", "does", "breaks", "seen", "finder", "seed", "checker", "file"];

    private readonly string _name;
    private readonly string[] _lines;
    private readonly Dictionary<string, string> _head = [];
    private readonly List<Replacement> _replacements = [];
    private int _next;

    private MutantFile(string name, string content)
    {
        _name = name;
        _lines = content.Split('\n');
    }

    /// <exception cref="BadInputException">The content is not a valid mutant. The message says what is wrong, and
    /// where.</exception>
    public static Mutant Parse(string name, string content) => new MutantFile(name, content).Read();

    /// <summary>Returns the content with this seed, in the line after the finder.</summary>
    public static string WithSeed(string content, ulong seed)
    {
        string rest = SeedLine().Replace(content, "");
        Match place = PlaceOfSeed().Match(rest);
        return rest.Insert(place.Index + place.Length, $"seed: {seed}\n");
    }

    private Mutant Read()
    {
        if (Array.FindIndex(_lines, line => line.EndsWith('\r')) is var ending and >= 0)
            throw BadAt(ending, "it ends with a carriage return; lines must end with a line feed alone, as in the sources");
        string? key = null;
        for (; _next < _lines.Length; _next++)
        {
            string line = _lines[_next];
            if (line == TextMark) ReadReplacement();
            else if (line.StartsWith(' ') && key is not null) _head[key] += " " + line.Trim();
            else if (line.Length > 0) key = ReadKey(line);
        }

        if (Value("name") != _name) throw Bad($"its name is '{Value("name")}'");
        if (_replacements.Count == 0) throw Bad("it changes nothing");
        if (_replacements.Any(each => each.Project != _replacements[0].Project)) throw Bad("it changes more than one project");
        Finder finder = Finder.Parse(_head.GetValueOrDefault("finder", "simulator"))
            ?? throw Bad($"there is no finder '{_head["finder"]}'");
        return new Mutant(
            _name,
            Value("group"),
            Value("does"),
            Value("breaks"),
            Value("seen"),
            finder,
            _head.GetValueOrDefault("checker"),
            _replacements)
        {
            Seed = _head.TryGetValue("seed", out string? seed) ? SeedOf(seed) : null,
        };
    }

    private ulong SeedOf(string text) =>
        ulong.TryParse(text, out ulong seed) ? seed : throw Bad($"its seed '{text}' is not a number");

    private string ReadKey(string line)
    {
        int colon = line.IndexOf(':', StringComparison.Ordinal);
        string key = colon < 0 ? line : line[..colon];
        if (colon < 0 || !Keys.Contains(key)) throw BadAt(_next, $"'{line}' is not a line that such a file can have");
        _head[key] = line[(colon + 1)..].Trim();
        return key;
    }

    private void ReadReplacement()
    {
        string file = Value("file");
        int first = _next;
        if (!file.StartsWith(SourceFolder, StringComparison.Ordinal)) throw Bad($"its file '{file}' is not below {SourceFolder}");
        string text = ReadUntil(ReplacementMark);
        string with = ReadUntil(EndMark);
        if (text.Length == 0) throw BadAt(first, "the text to replace is empty");
        _replacements.Add(new Replacement(file, text, with));
    }

    private string ReadUntil(string mark)
    {
        int first = ++_next;
        while (_next < _lines.Length && _lines[_next] != mark) _next++;
        return _next < _lines.Length
            ? string.Join('\n', _lines[first.._next])
            : throw BadAt(first - 1, $"'{mark}' is missing after it");
    }

    private string Value(string key) =>
        _head.TryGetValue(key, out string? value) && value.Length > 0 ? value : throw Bad($"its '{key}' is missing");

    private BadInputException BadAt(int line, string what) => Bad($"line {line + 1}: {what}");

    private BadInputException Bad(string what) => new($"mutant {_name}: {what}");

    [GeneratedRegex(@"^seed:.*\n", RegexOptions.Multiline)]
    private static partial Regex SeedLine();

    [GeneratedRegex(@"^finder:.*\n|^(?=file:)", RegexOptions.Multiline)]
    private static partial Regex PlaceOfSeed();
}
