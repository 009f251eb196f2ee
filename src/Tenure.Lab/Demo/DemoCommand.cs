using System.CommandLine;
using Tenure.Cli;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Cli.Processes;
using Tenure.Lab.Demo.Events;
using Tenure.Lab.Demo.Views;

namespace Tenure.Lab.Demo;

/// <summary>Shows on this machine that there is only one leader at a time, and that only the leader can write.</summary>
internal static class DemoCommand
{
    public static Command Create()
    {
        var scenes = new Option<string[]>("--scene")
        {
            Description = "Play this scene. You can repeat the option. By default all scenes are played; "
                + "database needs PostgreSQL on this machine.",
            HelpName = string.Join('|', DemoRun.SceneNames),
            DefaultValueFactory = _ => [.. DemoRun.SceneNames.Where(DemoRun.CanPlay)],
            CustomParser = result => [.. result.Tokens.Select(token =>
            {
                if (!DemoRun.SceneNames.Contains(token.Value))
                    result.AddError($"--scene '{token.Value}': it must be one of {string.Join(", ", DemoRun.SceneNames)}");
                else if (!DemoRun.CanPlay(token.Value))
                    result.AddError($"--scene '{token.Value}': install PostgreSQL first; "
                        + "initdb and postgres are neither in PATH nor in /usr/lib/postgresql");
                return token.Value;
            })],
        };
        Option<bool> json = CommonOptions.Json();
        var command = new Command("demo", "Kill, pause, cut off and hand over leaders on this machine, and check every guarantee.")
        {
            scenes, json,
        };
        command.SetAction((parsed, cancellationToken) => RunAsync(parsed.GetValue(scenes)!, parsed.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(string[] scenes, bool json, CancellationToken cancellationToken)
    {
        if (OperatingSystem.IsWindows()) throw Posix.NotOnWindows("the demo", "POSIX signals");

        using var directory = new TemporaryDirectory("tenure-demo-");
        var chronicle = new Chronicle(TimeProvider.System);
        await using IDemoView view = View(json, chronicle);
        var order = new InOrder(view.Show);
        chronicle.Recorded += order.Add;
        try
        {
            return await new DemoRun(chronicle, directory).PlayAsync(scenes, cancellationToken) ? ExitCode.Done : ExitCode.Failed;
        }
        finally
        {
            order.End();
        }
    }

    private static IDemoView View(bool json, Chronicle chronicle) =>
        json ? new JsonView()
        : Terminal.IsWatched ? new LiveView(Terminal.Create(), chronicle)
        : new PlainView(Terminal.Create(), chronicle);
}
