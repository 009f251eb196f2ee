using Tenure.Lab.Learn;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Learn;

[Trait("Category", "All")]
public sealed class LearnCommandTests
{
    /// <summary>What a terminal sends for Ctrl-C.</summary>
    private const string CtrlC = "\u0003";

    [Fact]
    public async Task Without_a_terminal_it_prints_questions_solutions_and_commands_and_waits_for_nobody()
    {
        CommandOutput learn = await Command.RunAsync("sh", ["-c", $"{TenureCommand.Program} '{TenureCommand.File}' learn 9 <&-"]);

        learn.ExitCode.ShouldBe(0, learn.ErrorText);
        string text = learn.Text.ReplaceLineEndings(" ").Replace("  ", " ", StringComparison.Ordinal);
        foreach (GuidePage page in GuidePage.All.Skip(8))
        {
            text.ShouldContain(page.Question);
            text.ShouldContain(page.Solution[^1]);
            learn.Lines.ShouldContain($"    {page.CommandLine}");
        }

        text.ShouldNotContain(GuidePage.All[7].Question);
    }

    [Fact]
    public async Task It_lists_the_questions()
    {
        CommandOutput list = await TenureCommand.RunAsync("learn", "--list");

        list.ExitCode.ShouldBe(0);
        list.Lines.ShouldBe(GuidePage.All.Select(page => $"{page.Number,2}  {page.Question}"));
    }

    [Theory]
    [InlineData("0")]
    [InlineData("12")]
    [InlineData("two")]
    [InlineData("")]
    public async Task A_question_that_is_not_there_is_refused_in_one_line(string question)
    {
        CommandOutput learn = await TenureCommand.RunAsync("learn", question);

        learn.ExitCode.ShouldBe(2);
        learn.Lines.ShouldBeEmpty();
        learn.ErrorLines.ShouldHaveSingleItem().ShouldContain($"'{question}': it must be a whole number from 1 to 11");
    }

    [SkippableFact]
    public async Task At_a_terminal_it_waits_for_input_and_then_runs_the_command()
    {
        await using ChildProcess learn = OpenTerminal(10, new Dictionary<string, string>());
        await SeeAsync(learn, "Then press Enter.");
        learn.Output.Lines.ShouldNotContain(line => line.Contains("leader epoch is too old", StringComparison.Ordinal));

        await learn.WriteLineAsync("I do not know.");
        await SeeAsync(learn, "Press Enter to run it");
        learn.Output.Lines.ShouldNotContain(line => line.StartsWith("TENURE_TOKEN=", StringComparison.Ordinal));
        await learn.WriteLineAsync("");

        await SeeAsync(learn, "TENURE_TOKEN=");
        await SeeAsync(learn, "Question 11");
        await learn.WriteLineAsync("");
        await SeeAsync(learn, "This command shows it: tenure demo");
        await learn.WriteLineAsync("n");
        await SeeAsync(learn, "That was the last question.");
        (await learn.WaitForExitAsync()).ShouldBe(0);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Ctrl_C_ends_it_and_the_processes_of_the_scene()
    {
        using var temporary = new TempFolder();
        await using ChildProcess learn = OpenTerminal(5, new Dictionary<string, string> { ["TMPDIR"] = temporary.FullName });
        await SeeAsync(learn, "Then press Enter.");
        await learn.WriteLineAsync("");
        await SeeAsync(learn, "Press Enter to run it");
        await learn.WriteLineAsync("");
        await Eventually.IsTrueAsync("the scene's nodes and workers run", () => ProcessesOf.Folder(temporary.FullName).Count() >= 6);

        await learn.WriteLineAsync(CtrlC);

        (await learn.WaitForExitAsync()).ShouldBe(130);
        ProcessesOf.Folder(temporary.FullName).ShouldBeEmpty();
        Directory.GetDirectories(temporary.FullName, "tenure-demo-*").ShouldBeEmpty();
    }

    /// <summary>Runs the command at a terminal of its own, which <c>script</c> provides.</summary>
    private static ChildProcess OpenTerminal(int question, IReadOnlyDictionary<string, string> environment) => ChildProcess.Start(
        Installed.Program("script", "bsdutils"),
        ["--quiet", "--return", "--command", $"{TenureCommand.Program} '{TenureCommand.File}' learn {question}", "/dev/null"],
        new Dictionary<string, string>(environment) { ["TERM"] = "xterm" });

    private static Task SeeAsync(ChildProcess learn, string text) =>
        learn.Output.WaitForAsync(line => line.Contains(text, StringComparison.Ordinal), text);
}
