using System.Runtime.InteropServices;
using Tenure.TestRunner;

// ./test starts this program in the repository's root. With --early, it is still preparing the servers and packages.
bool isEarly = args is ["--early", ..];
if (isEarly) args = args[1..];
// With --complete, the projects are all of the usual run.
bool isComplete = args is ["--complete", ..];
if (isComplete) args = args[1..];
if (args is not [var settings, _, ..])
{
    Console.Error.WriteLine("Usage: Tenure.TestRunner [--early] [--complete] RUNSETTINGS PROJECT...");
    return 2;
}

// An interrupted run also ends its processes and deletes its files.
using CancellationTokenSource interrupted = new();
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Interrupt);

try
{
    DotnetTest dotnet = new(settings, interrupted.Token);
    Scheduler scheduler = new(
        dotnet.IsLong ? new Resumption(PassedParts.Open(".", "projects"), dotnet.RunAsync).RunAsync : dotnet.RunAsync, Console.Out);
    Task prepared = isEarly ? Task.Run(WaitForPreparation).WaitAsync(interrupted.Token) : Task.CompletedTask;
    TestProject[] projects = [.. args[1..].Select(name => TestProject.Read(name, dotnet.IsUsual))];
    IReadOnlyList<TestResult> results = await scheduler.RunAsync(projects, prepared);
    results = await new Repetition(dotnet.RepeatAsync, Console.Out).RunAsync(results);
    bool isCI = Environment.GetEnvironmentVariable("CI") == "true";
    if (isComplete) results = [.. results, .. new UsualRunCheck(".", results, countsSkipped: !isCI).Run(Console.Out)];
    Summary summary = new(results);
    summary.WriteTo(Console.Out);
    return summary.Failed == 0 ? 0 : 1;
}
catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
{
    Console.Error.WriteLine("The test run was interrupted.");
    return 130;
}

// When all is ready, ./test sends a line with the native command, if there is one. After a failure, it sends none.
void WaitForPreparation()
{
    string? native = Console.ReadLine();
    if (native is null) interrupted.Cancel();
    else if (native != "") Environment.SetEnvironmentVariable("TENURE_NATIVE", native);
}

void Interrupt(PosixSignalContext signal)
{
    signal.Cancel = true;
    interrupted.Cancel();
}
