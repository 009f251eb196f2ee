using Markdig;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Tenure.Architecture.Tests;

/// <summary>Readers find each page of the manual: from an index, from a message, and from a release's old path.</summary>
public sealed partial class ManualLayoutTests
{
    private const string PromiseTests = "docs/dev/promise-tests.md";

    /// <summary>Released messages name these paths. A package's README needs no stub, because it links to its own commit.</summary>
    private static readonly string[] Stubs = ["docs/moving.md", "docs/recovery.md", "docs/security.md"];

    private static readonly string[] Pages = [.. FilesIn("docs/").Where(IsMarkdown).Except(Stubs)];

    [Fact]
    public void Every_page_for_users_is_reachable_from_their_index() =>
        Unreachable("docs/README.md", Pages.Except(FilesIn("docs/dev/"))).ShouldBeEmpty();

    [Fact]
    public void Every_page_for_contributors_is_reachable_from_their_index() =>
        Unreachable("docs/dev/README.md", Pages.Intersect(FilesIn("docs/dev/"))).ShouldBeEmpty();

    [Fact]
    public void Every_path_that_the_product_names_exists_and_is_no_stub()
    {
        string[] paths = [.. FilesIn("src/").SelectMany(file => ManualPath().Matches(Repository.Read(file))).Select(path => path.Value)];

        paths.ShouldNotBeEmpty();
        paths.Where(path => !Exists(path) || Stubs.Contains(path)).ShouldBeEmpty();
    }

    [Fact]
    public void Every_stub_links_to_one_page() =>
        Stubs.Where(stub => LinkedFiles(stub).Intersect(Pages).Count() != 1).ShouldBeEmpty();

    [Fact]
    public void No_page_links_to_a_stub() =>
        Repository.Files.Where(IsMarkdown).Where(page => LinkedFiles(page).Intersect(Stubs).Any()).ShouldBeEmpty();

    [Fact]
    public void Every_guarantee_has_its_section_of_tests() => Headings(PromiseTests).ShouldBe(Headings("docs/start/guarantees.md"));

    [Fact]
    public void Every_test_that_the_guarantees_name_exists()
    {
        string[] names = [.. TestName().Matches(Repository.Read(PromiseTests)).Select(name => name.Value)];
        string code = string.Concat(FilesIn("tests/Tenure.").Concat(FilesIn("src/Tenure.Contract/")).Select(Repository.Read));

        names.ShouldNotBeEmpty();
        names.Where(name => !code.Contains($" {name}(", StringComparison.Ordinal)).ShouldBeEmpty();
    }

    private static string[] Headings(string page) =>
        [.. Repository.Read(page).Split('\n').Where(line => line.StartsWith("## ", StringComparison.Ordinal))];

    private static HashSet<string> Unreachable(string index, IEnumerable<string> pages)
    {
        HashSet<string> unvisited = [.. pages];
        Visit(index);
        return unvisited;

        void Visit(string page)
        {
            if (!unvisited.Remove(page)) return;
            foreach (string linked in LinkedFiles(page))
                Visit(linked);
        }
    }

    private static IEnumerable<string> LinkedFiles(string page) =>
        from link in Markdown.Parse(Repository.Read(page)).Descendants<LinkInline>()
        where !link.Url!.Contains("://", StringComparison.Ordinal)
        let target = Path.Combine(Repository.Root, Path.GetDirectoryName(page)!, link.Url!.Split('#')[0])
        select Path.GetRelativePath(Repository.Root, target).Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>Comments name an ADR by its number, without the rest of its file name.</summary>
    private static bool Exists(string path) =>
        Path.Exists(Path.Combine(Repository.Root, path))
        || FilesIn("docs/dev/adr/").Any(adr => adr.StartsWith($"{path}-", StringComparison.Ordinal));

    private static IEnumerable<string> FilesIn(string folder) =>
        Repository.Files.Where(file => file.StartsWith(folder, StringComparison.Ordinal));

    private static bool IsMarkdown(string file) => file.EndsWith(".md", StringComparison.Ordinal);

    [GeneratedRegex("(?<=`)[A-Z][A-Za-z]*(_[A-Za-z0-9]+){3,}(?=`)")]
    private static partial Regex TestName();

    /// <summary>A path in docs, unless it is part of another site's URL.</summary>
    [GeneratedRegex(@"(?<!://\S*)\bdocs/[\w/-]+(\.\w+)?")]
    private static partial Regex ManualPath();
}
