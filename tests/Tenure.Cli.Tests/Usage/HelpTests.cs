using System.CommandLine;
using System.CommandLine.Parsing;
using Tenure.Cli.Usage;

namespace Tenure.Cli.Tests.Usage;

public sealed class HelpTests
{
    private static readonly Command Root = CommandLine.Parse([], out _).CommandResult.Command;

    [Theory]
    [InlineData("", "Usage:\n  tenure [command]")]
    [InlineData("run", "Usage:\n  tenure run <ELECTION>")]
    [InlineData("fence put", "Usage:\n  tenure fence put <")]
    public void The_command_shows_the_page_of_the_flag(string topic, string usage)
    {
        string[] words = topic.Split(' ', StringSplitOptions.RemoveEmptyEntries);

        CommandLine.Parse(["help", .. words], out string? problem);

        problem.ShouldBeNull();
        HelpCommand.Page(Root, words).ShouldBe(CommandLine.Help(CommandLine.Parse([.. words, "--help"], out _)));
        HelpCommand.Page(Root, words).ReplaceLineEndings("\n").ShouldContain(usage);
    }

    [Theory]
    [InlineData("xyzzy", "")]
    [InlineData("guard", "")]
    [InlineData("run nightly", "")]
    [InlineData("backend", "; did you mean 'backends'?")]
    [InlineData("fence putt", "; did you mean 'put'?")]
    public void An_unknown_topic_is_one_line(string topic, string hint)
    {
        CommandFailedException refused = Should.Throw<CommandFailedException>(() => HelpCommand.Page(Root, topic.Split(' ')));

        refused.Message.ShouldBe($"'tenure help' has no topic '{topic}'{hint} (see tenure --help)");
        refused.ExitCode.ShouldBe(ExitCode.WrongUsage);
    }

    [Fact]
    public void The_first_page_has_examples_and_then_all_commands_in_groups()
    {
        string page = HelpCommand.Page(Root, []);

        page.ShouldMatch("(?s)^[^\n]*\\s+Examples:.*Commands to get started:.*Commands to operate a cluster:");
        foreach (Command command in Root.Subcommands) page.Contains($"\n  {command.Name} ").ShouldBe(!command.Hidden, command.Name);
    }

    [Fact]
    public void A_command_names_each_flag_of_a_backend_and_the_page_that_describes_it()
    {
        string backends = HelpCommand.Page(Root, ["backends"]);

        foreach (Command command in Root.Subcommands.Where(each => each.Options.Any(flag => flag.Name == "--kubeconfig")))
        {
            string page = HelpCommand.Page(Root, [command.Name]);
            page.ShouldContain("`tenure help backends`");
            page.ShouldNotContain("\n  --kubeconfig ");
            command.Options.ShouldAllBe(flag => page.Contains(flag.Name));
            command.Options.ShouldAllBe(flag => (page + backends).Contains($"\n  {flag.Name} "));
        }
    }

    [Fact]
    public void The_page_of_run_is_short_and_its_examples_are_valid()
    {
        string[] lines = new HelpText(width: 79).Of(Root.Subcommands.Single(command => command.Name == "run")).Split(Environment.NewLine);

        lines.Length.ShouldBeLessThan(125);
        lines.ShouldAllBe(line => line.Length < 80);
        lines.ShouldContain(line => line.StartsWith("TIME is a duration such as 500ms, 30s", StringComparison.Ordinal));
        lines[2].ShouldBe("Examples:");
        foreach (string example in lines.Skip(3).TakeWhile(line => line.Length > 0))
        {
            CommandLine.Parse([.. CommandLineParser.SplitCommandLine(example.Replace('\'', '"')).Skip(1)], out string? problem);
            problem.ShouldBeNull();
        }
    }
}
