namespace Tenure.Tooling.Tests;

/// <summary><c>./test</c> on a stand-in for macOS, up to the start of the runner.</summary>
public sealed class TestScriptTests : IDisposable
{
    private readonly ScriptTree _tree = new();

    public TestScriptTests()
    {
        _tree.Write("tests/Cache.Tests/needs.txt", """
            debian cache-server cached
            all debian strace strace
            all debian proxy proxy
            all script get-cache.sh
            all release
            """);
        _tree.Write("tests/Platform.Tests/needs.txt", "all\ndebian wine wine\n");
        _tree.Write("tests/Store.Tests/needs.txt", "debian strace strace\ncpu-bound\nseconds 9\n");
        _tree.Write("tests/Wire.Tests/needs.txt", "cpu-bound\nseconds 10\n");
        _tree.Write("tests/Quick.slnf", """    "tests\\Cache.Tests\\Cache.Tests.csproj",""" + "\n");
        _tree.Recorder("tools/servers/get-cache.sh");
    }

    private string[] Installations => [.. _tree.Calls.Except(CallsOf("dotnet"))];

    private string[] Withheld =>
        File.ReadAllText(_tree["artifacts/withheld"]).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);

    public void Dispose() => _tree.Dispose();

    [Fact]
    public async Task A_name_that_no_test_project_has_is_refused_before_anything_is_done()
    {
        CommandOutput test = await _tree.RunAsync("test", "Store", "Nonsense");

        test.ExitCode.ShouldBe(2);
        test.ErrorText.ShouldBe(
            "No test project has a name that contains: Nonsense. There are: Cache.Tests Platform.Tests Store.Tests Wire.Tests");
        Directory.Exists(_tree["artifacts"]).ShouldBeFalse();
    }

    [Fact]
    public async Task The_quick_tests_are_filtered_and_install_nothing()
    {
        CommandOutput test = await _tree.RunAsync("test", "quick");

        (test.ExitCode, test.Lines[^1]).ShouldBe((0, "runs tests/quick.runsettings Cache.Tests with the assembly"));
        test.ErrorLines.ShouldHaveSingleItem().ShouldStartWith("Building");
        Installations.ShouldBe(["install-packages.sh"]);
    }

    [Fact]
    public async Task Named_projects_are_built_alone_and_get_only_their_own_needs()
    {
        CommandOutput test = await _tree.RunAsync("test", "Store", "Wire");

        test.Lines[^1].ShouldBe("runs tests/usual.runsettings Store.Tests Wire.Tests with the assembly");
        Installations.ShouldBe(["install-packages.sh strace:strace"]);
        File.ReadAllText(_tree[CallsOf("dotnet build").Single().Split(' ')[2]]).ShouldContain(
            """["tests/Store.Tests/Store.Tests.csproj", "tests/Wire.Tests/Wire.Tests.csproj", "tools/""");
    }

    [Fact]
    public async Task The_usual_run_builds_and_installs_nothing_that_only_all_tests_need()
    {
        _tree.Write("tests/Wire.Tests/needs.txt", "all packages\n");

        CommandOutput test = await _tree.RunAsync("test");

        test.Lines[^1].ShouldBe("runs --complete tests/usual.runsettings Cache.Tests Store.Tests Wire.Tests with the assembly");
        Installations.ShouldBe(["install-packages.sh cache-server:cached strace:strace"]);
        string build = CallsOf("dotnet").ShouldHaveSingleItem();
        build.ShouldContain("RunAnalyzers=false -p:IsUsualRun=true");
        File.ReadAllText(_tree[build.Split(' ')[2]]).ShouldNotContain("Platform");
        Withheld.ShouldBe(["get-cache.sh", "packages", "proxy", "release"], ignoreOrder: true);
    }

    [Fact]
    public async Task A_project_of_all_tests_runs_when_it_is_named()
    {
        CommandOutput test = await _tree.RunAsync("test", "Platform");

        test.Lines[^1].ShouldBe("runs tests/usual.runsettings Platform.Tests with the assembly");
        Installations.ShouldBe(["install-packages.sh wine:wine"]);
    }

    [Fact]
    public async Task What_the_analyzers_have_compiled_is_not_compiled_again()
    {
        (await _tree.RunAsync("test", "--analyze")).Lines[^1].ShouldStartWith("runs --complete tests/usual.runsettings Cache");
        (await _tree.RunAsync("test", "Wire")).ShouldSucceed();
        (await _tree.RunAsync("test", "all")).ShouldSucceed();

        CallsOf("dotnet").ShouldHaveSingleItem().ShouldMatch("^dotnet build Tenure.slnx .*RunAnalyzers=true");
    }

    [Fact]
    public async Task A_build_without_the_analyzers_does_not_count_for_them()
    {
        (await _tree.RunAsync("test", "all")).ShouldSucceed();
        (await _tree.RunAsync("test", "--analyze", "all")).ShouldSucceed();

        CallsOf("dotnet build Tenure.slnx").Select(call => call.Contains("RunAnalyzers=true")).ShouldBe([false, true]);
    }

    [Fact]
    public async Task For_all_tests_the_whole_solution_is_built_once_every_need_is_met_and_the_command_is_native()
    {
        _tree.Write("tests/Wire.Tests/needs.txt", "all packages\n");
        _tree.Recorder("bin/clang");

        CommandOutput test = await _tree.RunAsync("test", "all");

        test.Lines[^1].ShouldStartWith(
            $"runs tests/all.runsettings Cache.Tests Platform.Tests Store.Tests Wire.Tests with {_tree["artifacts/native"]}");
        Withheld.ShouldBeEmpty();
        CallsOf("dotnet build").ShouldHaveSingleItem().ShouldStartWith("dotnet build Tenure.slnx");
        CallsOf("dotnet pack").ShouldAllBe(call => call.Contains("BuildProjectReferences=false"));
        string[] expected =
        [
            "install-packages.sh build-essential:gcc",
            "install-packages.sh cache-server:cached proxy:proxy strace:strace wine:wine",
            $"get-cache.sh {_tree["artifacts"]}",
            "build-previous.sh",
        ];
        Installations.ShouldBe(expected, ignoreOrder: true);
    }

    [Fact]
    public async Task A_commit_of_what_was_tested_and_a_commit_of_a_page_build_nothing_again()
    {
        _tree.Write("tests/Wire.Tests/needs.txt", "packages\n");
        _tree.Recorder("bin/clang");
        await _tree.CommitAsync();
        _tree.Write("src/Lease.cs", "");
        (await _tree.RunAsync("test")).ShouldSucceed();
        string[] builds = [.. CallsOf("dotnet")];

        await _tree.CommitAsync();
        _tree.Write("docs/leases.md", "");
        await _tree.CommitAsync();
        (await _tree.RunAsync("test")).ShouldSucceed();

        CallsOf("dotnet").ShouldBe(builds);
        builds.ShouldAllBe(call => call.Contains("Version=0.1.2 "));
    }

    [Fact]
    public async Task A_failed_build_counts_as_one_failure()
    {
        _tree.Write("broken", "");

        CommandOutput test = await _tree.RunAsync("test", "Wire");

        (test.ExitCode, test.Lines[^1]).ShouldBe((1, "0 passed, 1 failed, 0 skipped"));
    }

    [Fact]
    public async Task Packages_that_cannot_be_made_end_the_tests_that_have_started()
    {
        _tree.Write("tests/Wire.Tests/needs.txt", "packages\n");
        _tree.Write("pack", "#!/bin/sh\nexit 1\n");

        CommandOutput test = await _tree.RunAsync("test", "Wire");

        (test.ExitCode, test.Lines[^1]).ShouldBe((1, "0 passed, 1 failed, 0 skipped"));
    }

    [Fact]
    public async Task The_exit_code_is_that_of_the_runner()
    {
        _tree.Write("failing", "");

        (await _tree.RunAsync("test", "Wire")).ExitCode.ShouldBe(1);
    }

    [Theory]
    [InlineData("long", "Cache.Tests Platform.Tests Store.Tests Wire.Tests")]
    [InlineData("long Wire", "Wire.Tests")]
    [InlineData("resume Wire", "Wire.Tests")]
    public async Task The_long_run_has_all_projects_or_the_named_ones(string arguments, string projects) =>
        (await _tree.RunAsync("test", arguments.Split(' '))).Lines[^1]
            .ShouldStartWith($"runs tests/long.runsettings {projects} with");

    [Theory]
    [InlineData("long", "")]
    [InlineData("long Wire", "Store.Tests timid")]
    [InlineData("long Mutants", "Store.Tests Wire.Tests")]
    [InlineData("resume", "Store.Tests Wire.Tests timid")]
    [InlineData("Wire", "Store.Tests Wire.Tests timid")]
    public async Task Only_a_new_long_run_forgets_that_its_parts_have_passed(string arguments, string kept)
    {
        _tree.Write("tests/Mutants.Tests/needs.txt", "");
        string[] records = ["projects/Store.Tests", "projects/Wire.Tests", "mutants/timid"];
        foreach (string record in records) _tree.Write($"artifacts/passed/{record}", "");

        (await _tree.RunAsync("test", arguments.Split(' '))).ExitCode.ShouldBe(0);

        string.Join(' ', records.Where(record => File.Exists(_tree[$"artifacts/passed/{record}"])).Select(Path.GetFileName))
            .ShouldBe(kept);
    }

    private IEnumerable<string> CallsOf(string command) =>
        _tree.Calls.Where(call => call.StartsWith(command, StringComparison.Ordinal));
}
