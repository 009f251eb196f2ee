namespace Tenure.Tooling.Tests;

/// <summary><c>./release</c> with the real git, and a stand-in for the SDK.</summary>
public sealed class ReleaseScriptTests
{
    private const string Remote = "git remote add origin https://example.org/team/tenure.git";

    [Fact]
    public async Task Each_package_is_pushed_after_those_that_it_needs()
    {
        string[] order =
            ["Tenure", "Tenure.Cli.any", "Tenure.Cli.osx-x64", "Tenure.Etcd", "Tenure.Embedded", "Tenure.Templates", "Tenure.Cli"];
        using ScriptTree tree = new();
        await tree.CommitAsync($"git tag v1.2.3-rc.1; {Remote}");
        foreach (string package in order) tree.Write($"artifacts/packages/{package}.1.2.3-rc.1.nupkg", "");

        (await tree.RunAsync("release", "feed")).ShouldSucceed();

        tree.Calls.Where(call => call.StartsWith("dotnet nuget", StringComparison.Ordinal)).ShouldBe(order.Select(package =>
            $"dotnet nuget push {tree[$"artifacts/packages/{package}.1.2.3-rc.1.nupkg"]} --source feed --skip-duplicate"));
    }

    [Theory]
    [InlineData("https://example.org/team/tenure")]
    [InlineData("https://user:secret@example.org/team/tenure.git/")]
    [InlineData("git@example.org:team/tenure.git")]
    [InlineData("ssh://git@example.org:2222/team/tenure.git")]
    public async Task Without_a_feed_it_only_packs_with_the_version_of_the_tag_and_the_web_address_of_the_remote(string remote)
    {
        using ScriptTree tree = new();
        await tree.CommitAsync($"git tag v1.2.3; git tag other; git remote add origin {remote}");

        (await tree.RunAsync("release")).ShouldSucceed();

        tree.Calls.Select(call => call.Split(' ')[1]).ShouldBe(["build", "pack", "pack", "pack"]);
        tree.Calls.ShouldAllBe(call => call.Contains("Version=1.2.3 ") && call.EndsWith(" for https://example.org/team/tenure"));
    }

    [Theory]
    [InlineData(Remote, "has no tag")]
    [InlineData($"git tag v1.02.3; git tag v1.2; {Remote}", "has no tag")]
    [InlineData($"git tag v1.2.3; git tag v1.2.4; {Remote}", "several tags")]
    [InlineData($"git tag v1.2.3; {Remote}; touch src/New.cs", "changes that are not in v1.2.3")]
    [InlineData("git tag v1.2.3", "the remote 'origin'")]
    [InlineData("git tag v1.2.3; git remote add origin ../other", "the remote 'origin'")]
    public async Task A_commit_that_cannot_be_released_is_refused_in_one_line(string git, string problem)
    {
        using ScriptTree tree = new();
        await tree.CommitAsync(git);

        CommandOutput release = await tree.RunAsync("release", "feed");

        release.ExitCode.ShouldBe(2);
        release.ErrorLines.ShouldHaveSingleItem().ShouldContain(problem);
        tree.Calls.ShouldBeEmpty();
    }

    [Fact]
    public async Task Nothing_is_pushed_after_a_failed_build()
    {
        using ScriptTree tree = new();
        await tree.CommitAsync($"git tag v1.2.3; {Remote}; touch broken");

        (await tree.RunAsync("release", "feed")).ExitCode.ShouldBe(1);

        tree.Calls.ShouldHaveSingleItem().ShouldStartWith("dotnet build");
    }
}
