using System.CommandLine;
using System.Diagnostics;
using Tenure.Cli;
using Tenure.Cli.Parsing;
using Tenure.Cli.Processes;
using Tenure.Lab.Demo.Workers;

namespace Tenure.Lab.Demo;

/// <summary>The process that `tenure demo` starts for each worker and each member of its group. It is not for users.</summary>
internal static class DemoWorkerCommand
{
    public static Command Create()
    {
        var name = new Option<string>("--name") { Required = true };
        var fenced = new Option<string>("--fenced") { Required = true };
        var plain = new Option<string>("--plain");
        var member = new Option<bool>("--member");
        Option<string[]> endpoints = CommonOptions.Endpoints();
        var command = new Command("demo-worker", "A worker of the demo.") { name, fenced, plain, member, endpoints };
        command.Hidden = true;
        command.SetAction((parsed, cancellationToken) =>
        {
            (string own, string[] servers, string path) = (parsed.GetValue(name)!, parsed.GetValue(endpoints)!, parsed.GetValue(fenced)!);
            if (parsed.GetValue(member))
            {
                DemoMember owner = new(own, servers, FencedDirectory.ForGroup(DemoMember.Group, path), TimeProvider.System);
                return RunAsync(owner.Obey, owner.RunAsync, cancellationToken);
            }

            FencedRecords records = new(FencedDirectory.Open(path));
            DemoWorker worker = new(own, servers, records, new PlainRecords(parsed.GetValue(plain)!), TimeProvider.System);
            return RunAsync(worker.Obey, worker.RunAsync, cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(Action<string> obey, Func<CancellationToken, Task> run, CancellationToken cancellationToken)
    {
        // A stopped process cannot notice the end of its standard input.
        Posix.DieWithParent();
        LineReader.Start(obey, () => Process.GetCurrentProcess().Kill());
        await run(cancellationToken);
        return ExitCode.Done;
    }
}
