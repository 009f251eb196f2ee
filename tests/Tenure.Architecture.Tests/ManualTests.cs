using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Extensions.Tables;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Tenure.Architecture.Tests;

/// <summary>The pages of the manual can be read in a terminal, and their links lead somewhere.</summary>
public sealed partial class ManualTests
{
    private const int MaxProseLength = 120;

    private static readonly MarkdownPipeline Markdown =
        new MarkdownPipelineBuilder().UsePipeTables().UseAutoIdentifiers(AutoIdentifierOptions.GitHub).Build();

    private static IEnumerable<string> Pages => Repository.Files.Where(file => file.EndsWith(".md", StringComparison.Ordinal));

    [Fact]
    public void There_are_pages_to_check() => Pages.Count().ShouldBeGreaterThan(20);

    /// <summary>Tables, code blocks and lines that are one link may be longer, because they cannot be broken.</summary>
    [Fact]
    public void No_line_of_prose_is_too_long() => Pages.SelectMany(LongLines).ShouldBeEmpty();

    [Fact]
    public void No_link_is_dead() => Pages.SelectMany(DeadLinks).ShouldBeEmpty();

    /// <summary>Readers search for the field's terms. Code is exempt, because released names cannot change.</summary>
    [Fact]
    public void Prose_uses_the_terms_of_the_field() => Pages.SelectMany(RetiredWords).ShouldBeEmpty();

    [Fact]
    public void Prose_names_versions_instead_of_commits() =>
        Pages.SelectMany(Prose).SelectMany(block => Matches(block, CommitHash())).ShouldBeEmpty();

    private static IEnumerable<string> RetiredWords(string page) =>
        from block in Prose(page)
        from term in Glossary.Manual
        from match in Matches(block, term.Retired)
        select $"{match}; write {term.Standard}";

    private static IEnumerable<string> Matches((string Place, string Text) block, Regex pattern) =>
        pattern.Matches(block.Text).Select(match => $"{block.Place} has '{match}'");

    private static IEnumerable<(string Place, string Text)> Prose(string page) =>
        from block in Parse(page).Descendants<LeafBlock>()
        where block.Inline is not null
        select ($"{page}:{block.Line + 1}", string.Join(' ', block.Inline!.Descendants<LiteralInline>()));

    private static IEnumerable<string> LongLines(string page)
    {
        string text = Repository.Read(page);
        string[] lines = text.Split('\n');
        return
            from paragraph in Parse(page).Descendants<ParagraphBlock>()
            where paragraph.Parent is not TableCell
            from number in Enumerable.Range(paragraph.Line, 1 + text.AsSpan(paragraph.Span.Start, paragraph.Span.Length).Count('\n'))
            let line = lines[number]
            where line.Length > MaxProseLength && !OneLink().IsMatch(line)
            select $"{page}:{number + 1} has {line.Length} characters";
    }

    private static IEnumerable<string> DeadLinks(string page) =>
        from link in Parse(page).Descendants<LinkInline>()
        where link.Url is { } url && !url.Contains("://", StringComparison.Ordinal) && !IsThere(page, url)
        select $"{page}: {link.Url}";

    private static bool IsThere(string page, string url)
    {
        string[] parts = url.Split('#');
        string target = parts[0].Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, parts[0]);
        string path = Path.Combine(Repository.Root, target);
        return parts.Length == 1
            ? Path.Exists(path)
            : File.Exists(path) && Parse(target).Descendants<HeadingBlock>().Any(heading => heading.GetAttributes().Id == parts[1]);
    }

    private static MarkdownDocument Parse(string page) => Markdig.Markdown.Parse(Repository.Read(page), Markdown);

    [GeneratedRegex(@"^[\s*-]*!?\[[^\]]*\]\([^)]*\)\.?$")]
    private static partial Regex OneLink();

    [GeneratedRegex(@"\b(?=[a-f]*\d)(?=\d*[a-f])[0-9a-f]{7,8}\b")]
    private static partial Regex CommitHash();
}
