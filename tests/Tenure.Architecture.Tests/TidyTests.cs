using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Tenure.Architecture.Tests;

/// <summary>Style that a compiler does not check.</summary>
public sealed partial class TidyTests
{
    private const int MaxFileLines = 500;
    private const int MaxFunctionLines = 70;

    /// <summary>The editor's guide is at 120 columns. The rest is tolerance for lines that read better unbroken.</summary>
    private const int MaxLineLength = 140;

    /// <summary>Where a test may wait for time to pass, because it asks in between and fails at a deadline.</summary>
    private static readonly string[] MayPause =
    [
        "tests/Tenure.Server.Tests/Client/TestDeadline.cs", "tests/Tenure.Testing/Eventually.cs",
        "tests/Tenure.Node.Tests/Peers/TestPeer.cs",
        "tests/Tenure.EndToEnd.Tests/Doctor/SlowLink.cs", "tests/Tenure.Node.Tests/Peers/Middlebox.cs", // Stand-ins for a slow network.
        "tests/Tenure.Hosting.Tests/Resumption/Wire.cs", "tests/Tenure.Testing/Elections/SlowBackend.cs", // Stand-ins for a slow link.
        "tests/Tenure.Node.Tests/Peers/DeadConnectionSuite.cs", // In the stand-in for a stalled sender.
        "tests/Tenure.Tests/Fences/WriteGapsTests.cs", "tests/Tenure.Tests/JobSets/JobSetStoreTests.cs", // Stand-ins for a slow store.
        "tests/Tenure.Tests/Takeover/PeerListTests.cs", // In the stand-in for a slow record.
        "tests/Tenure.EntityFrameworkCore.Tests/Interleavings/Rival.cs", // Between two reads of the server's locks.
        // The moment and the length of a fault, and the pace of a replica's work.
        "tests/Tenure.Embedded.Tests/Deployments/Chain.cs", "tests/Tenure.Embedded.Tests/Deployments/ReplicaProgram.cs",
        // In the manual's slow job and its feed of prices.
        "tests/Released/c3cbb4d4/examples.txt", "tests/Tenure.Examples.Tests/Start/TutorialClasses.cs",
        "tests/Tenure.Examples.Tests/Library/ElectionTests.cs",
        // In the code that is analyzed.
        "tests/Tenure.Analyzers.Tests/IgnoredLossTests.cs", "tests/Tenure.Analyzers.Tests/SwallowedLossTests.cs",
    ];

    private static IEnumerable<string> CSharp => Repository.Files.Where(file => file.EndsWith(".cs", StringComparison.Ordinal));

    [Fact]
    public void The_tree_has_files_to_check() => CSharp.Count().ShouldBeGreaterThan(100);

    [Fact]
    public void No_source_file_is_too_long() => CSharp
        .Where(file => file.StartsWith("src/", StringComparison.Ordinal))
        .Where(file => Repository.Read(file).Count(letter => letter == '\n') > MaxFileLines)
        .ShouldBeEmpty();

    [Fact]
    public void Every_function_fits_on_a_screen() => CSharp.SelectMany(LongFunctions).ShouldBeEmpty();

    [Fact]
    public void No_line_of_code_is_too_long() => CSharp.SelectMany(LongLines).ShouldBeEmpty();

    [Fact]
    public void Nothing_is_left_for_later() => FilesWith(LeftForLater()).ShouldBeEmpty();

    /// <summary>The framework's own flush hides a failure of the disk.</summary>
    [Fact]
    public void Files_are_made_durable_in_one_place() =>
        FilesWith(FrameworkFlush()).Where(file => file.StartsWith("src/", StringComparison.Ordinal))
            .ShouldBe(["src/Tenure.Common/Durable.cs"]);

    [Fact]
    public void No_test_sleeps_and_hopes() => FilesWith(Pause())
        .Where(file => file.StartsWith("tests/", StringComparison.Ordinal))
        .Except(MayPause)
        .ShouldBeEmpty();

    [Fact]
    public void No_file_knows_the_machine_that_it_was_written_on() => FilesWith(MachinePath()).ShouldBeEmpty();

    [Fact]
    public void Lines_end_with_a_line_feed_and_nothing_else() => Repository.Files
        .Where(file => Repository.Read(file) is { Length: > 0 } text && (text.Contains('\r') || !text.EndsWith('\n')))
        .Where(file => !file.EndsWith("packages.lock.json", StringComparison.Ordinal))
        .ShouldBeEmpty();

    [Fact]
    public void No_lock_file_names_a_package_source() => Repository.Files
        .Where(file => file.EndsWith("packages.lock.json", StringComparison.Ordinal))
        .Where(file => Repository.Read(file).Contains("://", StringComparison.Ordinal))
        .ShouldBeEmpty();

    /// <summary>The paths in a guide begin at the root. NAME stands for the backend that the reader adds.</summary>
    [Theory]
    [InlineData("ARCHITECTURE.md")]
    [InlineData("CONTRIBUTING.md")]
    public void Every_path_that_a_guide_names_is_there(string guide)
    {
        string[] paths = [.. PathInGuide().Matches(Repository.Read(guide)).Select(match => match.Groups[1].Value)];
        paths.Length.ShouldBeGreaterThan(10);
        paths.Where(path => !path.Contains("NAME", StringComparison.Ordinal) && !Path.Exists(Path.Combine(Repository.Root, path)))
            .ShouldBeEmpty();
    }

    private static IEnumerable<string> FilesWith(Regex pattern) =>
        Repository.Files.Where(file => pattern.IsMatch(Repository.Read(file)));

    /// <summary>A line break would change a raw or verbatim string, and a reference in a comment cannot have one.</summary>
    private static IEnumerable<string> LongLines(string file)
    {
        SyntaxTree tree = Repository.Parse(file);
        return from line in tree.GetText().Lines
               where line.Span.Length > MaxLineLength && !line.ToString().Contains("/// <inheritdoc", StringComparison.Ordinal)
               where !tree.GetRoot().FindToken(line.Start + (MaxLineLength / 2)).Parent!.AncestorsAndSelf().Any(IsRawString)
               select $"{file}:{line.LineNumber + 1} has {line.Span.Length} characters";

        static bool IsRawString(SyntaxNode node) => node is LiteralExpressionSyntax or InterpolatedStringExpressionSyntax
            && node.ToString().TrimStart('$') is ['@', ..] or ['"', '"', '"', ..];
    }

    private static IEnumerable<string> LongFunctions(string file) =>
        from node in Repository.Parse(file).GetRoot().DescendantNodes()
        where node is BaseMethodDeclarationSyntax or LocalFunctionStatementSyntax or AccessorDeclarationSyntax
        let span = node.GetLocation().GetLineSpan()
        let lines = span.EndLinePosition.Line - span.StartLinePosition.Line + 1
        where lines > MaxFunctionLines
        select $"{file}:{span.StartLinePosition.Line + 1} has {lines} lines";

    [GeneratedRegex(@"[Ff]lushToDisk|Flush\(true")]
    private static partial Regex FrameworkFlush();

    // The patterns are written so that they do not match themselves.
    [GeneratedRegex(@"\b(TOD[O]|FIXM[E]|HAC[K]|XX[X])\b")]
    private static partial Regex LeftForLater();

    [GeneratedRegex(@"`((?:docs|samples|src|tests|tools)/[^`\s]*)`")]
    private static partial Regex PathInGuide();

    [GeneratedRegex(@"Thread\.Sleep\(|Task\.Delay\((?!Timeout\.Infinite)")]
    private static partial Regex Pause();

    [GeneratedRegex(@"(?<![\w.])/(work|home|root|Users)/\w|\b[A-Z]:\\\\?Users")]
    private static partial Regex MachinePath();
}
