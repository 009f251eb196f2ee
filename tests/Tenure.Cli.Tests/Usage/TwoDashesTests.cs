namespace Tenure.Cli.Tests.Usage;

/// <summary>What <c>tenure run</c> takes for the election, for its own options and for the command.</summary>
public sealed class TwoDashesTests
{
    [Theory]
    [InlineData("run --backend etcd -- echo date", "ELECTION is missing: write it before -- (see tenure run --help)")]
    [InlineData("run -- echo", "ELECTION is missing: write it before -- (see tenure run --help)")]
    [InlineData(
        "run nightly ls --all",
        "an option after 'ls' could belong to tenure or to the command: write tenure run nightly [tenure's options] -- ls [its options]")]
    [InlineData(
        "run nl --backend etcd echo --lease 5 hi",
        "an option after 'echo' could belong to tenure or to the command: write tenure run nl [tenure's options] -- echo [its options]")]
    [InlineData(
        "run nl echo hi --lease=5 -- there",
        "an option after 'echo' could belong to tenure or to the command: write tenure run nl [tenure's options] -- echo [its options]")]
    public void What_could_be_meant_for_either_is_refused(string typed, string expected)
    {
        CommandLine.Parse(typed.Split(' '), out string? problem);

        problem.ShouldBe(expected);
    }

    [Theory]
    [InlineData("run --lease 5 nightly echo hi")]
    [InlineData("run nightly --lease 5 echo hi")]
    [InlineData("run nightly --lease 5 -- ls -l --lease 7")]
    [InlineData("run nightly ls --help")]
    public void What_is_clear_passes(string typed)
    {
        CommandLine.Parse(typed.Split(' '), out string? problem);

        problem.ShouldBeNull();
    }
}
