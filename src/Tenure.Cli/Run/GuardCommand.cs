using System.CommandLine;
using System.IO.Pipes;
using Tenure.Cli.Parsing;
using Tenure.Cli.Processes;

namespace Tenure.Cli.Run;

/// <summary>The process that `tenure run` starts to watch over the command. It is not for users.</summary>
internal static class GuardCommand
{
    public static Command Create()
    {
        var deadlines = new Option<string>("--deadlines") { Required = true };
        var verdict = new Option<string>("--verdict") { Required = true };
        var machineLock = new Option<string>("--lock") { Required = true };
        Option<int> lease = TimeUnit.Milliseconds.Flag("--lease", "The lease duration.", 0, int.MaxValue, 0);
        var words = new Argument<string[]>("COMMAND") { Arity = ArgumentArity.OneOrMore };
        var command = new Command("guard", "Runs a command until a deadline.") { deadlines, verdict, machineLock, lease, words };
        command.Hidden = true;
        command.SetAction(parsed => RunAsync(
            parsed.GetValue(deadlines)!,
            parsed.GetValue(verdict)!,
            parsed.GetValue(machineLock)!,
            TimeSpan.FromMilliseconds(parsed.GetValue(lease)),
            parsed.GetValue(words)!));
        return command;
    }

    private static async Task<int> RunAsync(string deadlinePipe, string verdictPipe, string machineLock, TimeSpan lease, string[] words)
    {
        if (OperatingSystem.IsWindows()) return ExitCode.Failed;
        await using AnonymousPipeClientStream deadlines = Open(PipeDirection.In, deadlinePipe);
        await using AnonymousPipeClientStream verdict = Open(PipeDirection.Out, verdictPipe);
        return await new CommandGuard(deadlines, verdict, new CommandLock(machineLock), TimeProvider.System, lease)
            .RunAsync(words[0], words.Skip(1));
    }

    private static AnonymousPipeClientStream Open(PipeDirection direction, string handle)
    {
        var pipe = new AnonymousPipeClientStream(direction, handle);
        Posix.KeepFromChildren((int)pipe.SafePipeHandle.DangerousGetHandle());
        return pipe;
    }
}
