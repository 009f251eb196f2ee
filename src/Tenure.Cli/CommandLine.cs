using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Tenure.Cli.Backups;
using Tenure.Cli.Dev;
using Tenure.Cli.Doctor;
using Tenure.Cli.Explain;
using Tenure.Cli.Fences;
using Tenure.Cli.Import;
using Tenure.Cli.Leader;
using Tenure.Cli.Lift;
using Tenure.Cli.Members;
using Tenure.Cli.Observe;
using Tenure.Cli.Partitions;
using Tenure.Cli.Repair;
using Tenure.Cli.Replicas;
using Tenure.Cli.Resign;
using Tenure.Cli.Restore;
using Tenure.Cli.Run;
using Tenure.Cli.Schedules;
using Tenure.Cli.Serve;
using Tenure.Cli.Status;
using Tenure.Cli.Transfer;
using Tenure.Cli.Usage;
using Tenure.Groups;
using Tenure.Lab.Bench;
using Tenure.Lab.Compare;
using Tenure.Lab.Demo;
using Tenure.Lab.Learn;
using Tenure.Lab.Simulate;
using Tenure.Node;
using Tenure.Records;

namespace Tenure.Cli;

/// <summary>
/// Creates all commands and runs the one that was typed. Every failure becomes one line on standard error and an exit
/// code.
/// </summary>
internal static class CommandLine
{
    /// <summary>A standard error that nobody reads must not keep the process from its end.</summary>
    public static readonly TimeSpan LogTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The commands by their purpose, with the headings of the help.</summary>
    public static readonly (string Title, IList<Command> Commands)[] Groups =
    [
        ("Commands to get started", [HelpCommand.Create(), DemoCommand.Create(), LearnCommand.Create(), DevCommand.Create()]),
        ("Commands to run and control work", [
            RunCommand.Create(), ScheduleCommand.Create(), PartitionsCommand.Create(), LeaderCommand.Create(), ObserveCommand.Create(),
            ReplicasCommand.Create(), ResignCommand.Create(), FenceCommand.Create()]),
        ("Commands to diagnose and repair", [
            ExplainCommand.Create(), DoctorCommand.Create(), RepairCommand.Create(), LiftCommand.Create()]),
        ("Commands to operate a cluster", [
            ServeCommand.Create(), StatusCommand.Create(), MemberCommand.Create(), TransferCommand.Create(), BackupCommand.Create(),
            RestoreCommand.Create(), ImportCommand.Create()]),
        ("Commands to measure and simulate", [BenchCommand.Create(), SimulateCommand.Create(), CompareCommand.Create()]),
    ];

    private const string About = """
        Leader election with fencing tokens: a cluster, its elections, and fences.

        Examples:
          tenure demo
          tenure run relay -- ./relay
          tenure run report --schedule '30 2 * * *' -- ./report
          tenure leader relay
          tenure help run
        """;

    // Each command handles signals itself: a server hands over its leadership, `run` forwards signals, and the demo
    // cleans up.
    private static readonly InvocationConfiguration Invocation = new()
    {
        EnableDefaultExceptionHandler = false,
        ProcessTerminationTimeout = null,
    };

    // An argument such as @file has no special meaning, and -abc is not a group of flags, because no command has
    // one-letter flags.
    private static readonly ParserConfiguration Parsing = new()
    {
        EnablePosixBundling = false,
        ResponseFileTokenReplacer = null,
    };

    // Commands share static options, and an option remembers every command that it was added to. So a new tree for each
    // parse would make each one slower than the last.
    private static readonly RootCommand Root = CreateRoot();

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments.Length == 0)
        {
            // No command is an error, but whoever types only the name wants to know what there is.
            Console.Error.Write(Help(Parse(["--help"], out _)));
            return ExitCode.WrongUsage;
        }

        ParseResult parsed = Parse(arguments, out string? problem);
        if (problem is not null) return Complain(problem, ExitCode.WrongUsage);
        if (parsed.Action is HelpAction)
        {
            Console.Out.Write(Help(parsed));
            return ExitCode.Done;
        }

        using var termination = new TerminationSignal();
        return termination.EndWith(await InvokeAsync(parsed, termination));
    }

    /// <summary>Runs the command, and waits for the lines that the library logs in the background.</summary>
    public static async Task<int> InvokeAndFlushAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        try
        {
            return await parsed.InvokeAsync(Invocation, cancellationToken);
        }
        finally
        {
            BackgroundLogger.WaitForAll(LogTimeout);
        }
    }

    /// <param name="arguments">The arguments that the user typed.</param>
    /// <param name="problem">What is wrong with them, in one line; null if nothing is.</param>
    public static ParseResult Parse(IReadOnlyList<string> arguments, out string? problem)
    {
        if (arguments is ["serve", ..])
            arguments = [.. GoFlags.Normalize(arguments, Root.Subcommands.First(command => command.Name == "serve").Options)];
        ParseResult parsed = Root.Parse([.. WithEmptyValues(arguments)], Parsing);
        bool isWrong = parsed.Action is ParseErrorAction || UsageProblem.HasUnknownCommand(parsed) || UsageProblem.HasUnknownFlag(parsed);
        problem = ScheduleFlags.UnquotedProblem(parsed) ?? TwoDashes.Problem(parsed) ?? (isWrong ? UsageProblem.Describe(parsed) : null);
        if (problem is not null) problem = OneLine.Of(problem);
        return parsed;
    }

    public static string Help(ParseResult parsed) => HelpText.ForConsole().Of(parsed.CommandResult.Command);

    /// <summary>Gives <c>--flag=</c> its empty value. The library would take the next argument, even if that is a flag.</summary>
    private static IEnumerable<string> WithEmptyValues(IReadOnlyList<string> arguments) => arguments
        .TakeWhile(word => word != "--")
        .SelectMany(word => word.Split('=') is [['-', '-', _, ..] flag, ""] ? [flag, ""] : new[] { word })
        .Concat(arguments.SkipWhile(word => word != "--"));

    private static async Task<int> InvokeAsync(ParseResult parsed, TerminationSignal termination)
    {
        try
        {
            return await InvokeAndFlushAsync(parsed, termination.Token);
        }
        catch (OperationCanceledException) when (termination.Number != 0)
        {
            return ExitCode.EndedBy(termination.Number);
        }
        catch (NodeStartException exception)
        {
            return Complain(exception.Message, ExitCode.WrongUsage);
        }
        catch (OutOfMemoryException) when (parsed.CommandResult.Command.Name is "serve" or "dev" or "backup" or "restore" or "import")
        {
            return Complain(MemoryBudget.TooSmall, ExitCode.WrongUsage);
        }
        catch (CommandFailedException exception)
        {
            return Complain(exception.Message, exception.ExitCode);
        }
        catch (Exception exception) when (exception is UnfitStoreException or GroupRefusedException)
        {
            return Complain(exception.Message, ExitCode.WrongUsage);
        }
        catch (Exception exception) when (exception is LeaderElectionException or IOException or UnauthorizedAccessException)
        {
            return Complain(exception.Message, ExitCode.Failed);
        }
    }

    private static RootCommand CreateRoot()
    {
        RootCommand root = new(About) { GuardCommand.Create(), DemoWorkerCommand.Create(), CompareLeaderCommand.Create() };
        foreach (Command command in Groups.SelectMany(group => group.Commands)) root.Add(command);
        return root;
    }

    private static int Complain(string problem, int exitCode)
    {
        Console.Error.WriteLine($"tenure: {OneLine.Of(problem)}");
        return exitCode;
    }
}
