using System.Reflection;
using System.Text.RegularExpressions;

namespace Tenure.Lab.Learn;

/// <summary>
/// What <c>tenure learn</c> needs of a page of the guide (docs/guide). The page is the only place where the question, its
/// solution and the command are written: the question is the summary of the page's <c>details</c>, the solution is the text
/// inside, and the command is the page's only block that is marked <c>sh</c>.
/// </summary>
/// <param name="File">The page's file name.</param>
/// <param name="Solution">The paragraphs of the response.</param>
/// <param name="CommandLine">The command that shows the response.</param>
/// <param name="Arguments">Its arguments, without <c>tenure</c> itself.</param>
internal sealed partial record GuidePage(
    int Number, string File, string Question, IReadOnlyList<string> Solution, string CommandLine, IReadOnlyList<string> Arguments)
{
    /// <summary>The number of pages. It is a constant, because every command of this program would read the pages to count them.</summary>
    public const int Count = 11;

    private const string Prefix = "guide/";

    public static IReadOnlyList<GuidePage> All { get; } = ReadAll();

    public static GuidePage Parse(int number, string file, string text)
    {
        Match question = QuestionPattern().Match(text);
        Match command = CommandPattern().Match(text);
        if (!question.Success || !command.Success) throw new FormatException($"{file} lacks its question or its command.");
        string[] solution = question.Groups["answer"].Value.Split("\n\n", StringSplitOptions.RemoveEmptyEntries);
        return new GuidePage(
            number,
            file,
            question.Groups["question"].Value.ReplaceLineEndings(" "),
            [.. solution.Select(paragraph => paragraph.Trim().ReplaceLineEndings(" "))],
            command.Groups["line"].Value,
            [.. WordPattern().Matches(command.Groups["arguments"].Value).Select(word => word.Value.Trim('\''))]);
    }

    private static GuidePage[] ReadAll()
    {
        Assembly assembly = typeof(GuidePage).Assembly;
        string[] names = [.. assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
        return [.. names.Select((name, index) => Parse(index + 1, $"{name[Prefix.Length..]}.md", Read(assembly, name)))];
    }

    private static string Read(Assembly assembly, string name)
    {
        using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }

    [GeneratedRegex("<details>\n<summary>(?<question>.*?)</summary>\n\n(?<answer>.*?)\n\n</details>", RegexOptions.Singleline)]
    private static partial Regex QuestionPattern();

    [GeneratedRegex("^```sh\n(?<line>tenure (?<arguments>.*))\n```$", RegexOptions.Multiline)]
    private static partial Regex CommandPattern();

    /// <summary>A word as the shell sees it. The pages use no other quotes than whole words in single quotes.</summary>
    [GeneratedRegex("'[^']*'|[^ ]+")]
    private static partial Regex WordPattern();
}
