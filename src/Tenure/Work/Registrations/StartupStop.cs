using System.Runtime.InteropServices;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>Lets a process that is stopped during its startup cancel the present step, and end with an error instead of a crash.</summary>
internal static class StartupStop
{
    /// <summary>Handles signals as the host does after its start. Otherwise they end the process, and its statement runs on.</summary>
    public static async Task HandleSignalsAsync(IHostApplicationLifetime? lifetime, Func<Task> steps)
    {
        using PosixSignalRegistration? terminate = Handle(PosixSignal.SIGTERM);
        using PosixSignalRegistration? interrupt = Handle(PosixSignal.SIGINT);
        using PosixSignalRegistration? quit = Handle(PosixSignal.SIGQUIT);
        await steps();

        PosixSignalRegistration? Handle(PosixSignal signal) => lifetime is null ? null : PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            lifetime.StopApplication();
        });
    }

    /// <summary>
    /// Makes a process that was stopped during a step exit with an error. Only an exception keeps the application from going on, but the
    /// runtime aborts a process that does not catch it. A process that does catch it would end with exit code 0, and a job that was
    /// stopped in its migration would look successful.
    /// </summary>
    public static void PrepareExit(OperationCanceledException stop)
    {
        if (Environment.ExitCode == 0) Environment.ExitCode = 1;
        string line = stop.Message;
        AppDomain.CurrentDomain.UnhandledException += (_, unhandled) =>
        {
            // A caller that blocks on the task gets another instance, and may wrap it.
            if ((unhandled.ExceptionObject as Exception)?.GetBaseException() is not OperationCanceledException) return;
            Console.Error.WriteLine(line);
            Environment.Exit(Math.Max(Environment.ExitCode, 1));
        };
    }
}
