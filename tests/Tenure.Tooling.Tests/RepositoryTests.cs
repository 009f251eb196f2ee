using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Tenure.Tooling.Tests;

/// <summary>What the scripts, the workflow and a build on another system expect of the repository's files.</summary>
public sealed partial class RepositoryTests
{
    /// <summary>Windows allows 259 characters, also for the clone's own path and for copies in artifacts.</summary>
    private const int MaxPathLength = 120;

    [SkippableFact]
    public async Task The_workflows_pass_actionlint()
    {
        string actionlint = Installed.Unpacked("actionlint", "get-actionlint.sh");

        CommandOutput check = await Command.RunAsync(actionlint, [], workingDirectory: SourceTree.Root);

        check.ExitCode.ShouldBe(0, check.Text + check.ErrorText);
    }

    [Fact]
    public async Task Every_file_can_be_checked_out_on_Windows_and_macOS()
    {
        string[] files = await TrackedAsync("*");

        files.Where(file => file.Length > MaxPathLength || RefusedByWindows().IsMatch(file)).ShouldBeEmpty();
        files.ShouldBeUnique(StringComparer.OrdinalIgnoreCase);
        files.Where(file => new FileInfo(PathOf(file)).LinkTarget is not null).ShouldBeEmpty();
    }

    /// <summary>Scripts, approved APIs and raw string literals break if git converts their line endings.</summary>
    [Fact]
    public async Task Git_checks_out_line_feeds_whatever_the_user_has_configured()
    {
        using TempFolder folder = new();

        await Command.RunAsync(
            "git",
            ["-c", "core.autocrlf=true", "checkout-index", $"--prefix={folder.FullName}/", "pack", "Tenure.slnx"],
            workingDirectory: SourceTree.Root);

        (File.ReadAllText(folder["pack"]) + File.ReadAllText(folder["Tenure.slnx"])).ShouldNotContain('\r');
    }

    [Fact]
    public async Task No_build_runs_a_shell_command() =>
        (await TrackedAsync("*.csproj", "*.props", "*.targets"))
            .Where(file => XDocument.Load(PathOf(file)).Descendants().Any(element =>
                element.Name.LocalName is "Exec" or "PreBuildEvent" or "PostBuildEvent"))
            .ShouldBeEmpty();

    /// <summary>Dependabot may add one. The library would then need a later version than its package requires.</summary>
    [Fact]
    public async Task No_library_overrides_the_version_of_a_dependency() =>
        (await TrackedAsync("src/*.csproj"))
            .Where(file => File.ReadAllText(PathOf(file)).Contains("VersionOverride", StringComparison.Ordinal))
            .ShouldBe(["src/Tenure.Analyzers/Tenure.Analyzers.csproj"]);

    [Fact]
    public async Task The_script_and_dotnet_pack_make_the_same_packages()
    {
        string[] packages =
        [
            .. (await TrackedAsync("*.csproj"))
                .Where(file => File.ReadAllText(PathOf(file)).Contains("/Package.props", StringComparison.Ordinal))
                .Select(file => Path.GetFileName(file)),
        ];

        packages.Except(ProjectsOf("Tenure.slnx")).ShouldBeEmpty();
        packages.ShouldBe(ProjectsOf("src/Packages.slnx"), ignoreOrder: true);
        string libraries = File.ReadAllText(PathOf("src/Libraries.slnf"));
        packages.Where(package => !libraries.Contains($"\\{package}", StringComparison.Ordinal)).ShouldBe(["Tenure.Cli.csproj"]);
    }

    [Theory]
    [InlineData("", "false")]
    [InlineData("1.2.3", "true")]
    public async Task Only_a_release_has_its_commit_in_the_version_and_in_Source_Link(string release, string expected)
    {
        CommandOutput properties = await Command.RunAsync(
            "dotnet",
            ["msbuild", PathOf("src/Tenure.Common"), "-getProperty:EnableSourceLink,IncludeSourceRevisionInInformationalVersion"],
            environment: new Dictionary<string, string> { ["TENURE_RELEASE"] = release });

        properties.Lines.Count(line => line.Contains($"\"{expected}\"", StringComparison.Ordinal)).ShouldBe(2, properties.Text);
    }

    [Fact]
    public async Task Every_test_project_is_in_the_solution() =>
        (await TrackedAsync("tests/*.Tests.csproj")).Select(Path.GetFileName).Except(ProjectsOf("Tenure.slnx"))
            .ShouldBeEmpty();

    [Fact]
    public async Task Every_need_is_one_that_the_test_script_knows_and_every_installer_is_needed()
    {
        string[] needs = [.. (await TrackedAsync("tests/*/needs.txt")).Select(PathOf).SelectMany(File.ReadLines)];

        needs.Where(need => !Need().IsMatch(need)).ShouldBeEmpty();
        needs.Where(need => need.Contains("script ", StringComparison.Ordinal))
            .Select(need => $"tools/servers/{need.Split(' ')[^1]}")
            .Distinct()
            .ShouldBe(await TrackedAsync("tools/servers/get-*.sh"), ignoreOrder: true);
    }

    /// <summary>Such a project starts before anything is installed.</summary>
    [Fact]
    public async Task A_project_that_only_computes_needs_nothing() =>
        (await TrackedAsync("tests/*/needs.txt")).Select(PathOf).Select(File.ReadAllLines).Where(needs => needs.Contains("cpu-bound"))
            .SelectMany(needs => needs).Select(need => need.Replace("all ", "").Split(' ')[0]).ShouldBeSubsetOf(["cpu-bound", "seconds"]);

    private static string PathOf(string file) => Path.Combine(SourceTree.Root, file);

    private static IEnumerable<string> ProjectsOf(string solution) => XDocument.Load(PathOf(solution))
        .Descendants("Project").Select(project => Path.GetFileName(project.Attribute("Path")!.Value));

    private static async Task<string[]> TrackedAsync(params string[] patterns)
    {
        CommandOutput git = await Command.RunAsync(
            "git", ["-c", "core.quotePath=false", "ls-files", "--", .. patterns], workingDirectory: SourceTree.Root);
        git.Lines.ShouldNotBeEmpty(git.ErrorText);
        return [.. git.Lines];
    }

    [GeneratedRegex(@"[<>:""|?*\\]|[. ](/|$)|(^|/)(con|prn|aux|nul|com\d|lpt\d)([./]|$)", RegexOptions.IgnoreCase)]
    private static partial Regex RefusedByWindows();

    [GeneratedRegex(@"^(all|cpu-bound|(all )?(debian \S+ \S+|script \S+|release|packages|seconds \d+))$")]
    private static partial Regex Need();
}
