using System.CommandLine;
using System.Text.Json.Nodes;
using Tenure.Cli.Backups;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Node.Snapshots;
using Tenure.Store;
using Command = System.CommandLine.Command;

namespace Tenure.Cli.Import;

/// <summary>Copies a live etcd into a file from which a new cluster can start.</summary>
internal static class ImportCommand
{
    /// <summary>How long the last changes may take when the writers have stopped.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    /// <summary>How long nobody may write before we conclude that the writers have stopped.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2);

    public static Command Create()
    {
        Argument<string[]> where = BackupArguments.Create();
        Option<int> quiet = CommonOptions.Seconds(
            "--until-quiet", "Finish after this long without a change; by default with Ctrl+C.", 0, 3600, 0);
        Option<bool> json = CommonOptions.Json();
        var command = new Command("import", """
            Copy the keys and leases of a running etcd to a file, for tenure restore. All revisions stay as they are.

            First it copies everything, and then it follows the changes. When it says so, stop all writers, and press Ctrl+C.
            etcdctl's environment variables apply. Users and roles are not copied.
            """) { where, quiet, json };
        command.SetAction((parsed, cancellationToken) =>
        {
            (string[]? endpoints, string file) = BackupArguments.Split(parsed.GetValue(where)!);
            int seconds = parsed.GetValue(quiet);
            return RunAsync(endpoints, file, seconds == 0 ? null : TimeSpan.FromSeconds(seconds), parsed.GetValue(json), cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        string[]? endpoints, string file, TimeSpan? quiet, bool json, CancellationToken cancellationToken)
    {
        using SourceMember source = await SourceMember.FindAsync(EtcdctlVariables.ReadValid(endpoints), cancellationToken);
        using var target = new BackupTarget(file);
        await using StoreCopy copy = await StoreCopy.BeginAsync(source, cancellationToken);
        if (await source.HasUsersAsync(cancellationToken))
            Warning.Say("users and roles are not copied, so the new cluster is open to everybody until you add and enable them");
        string end = quiet is { } time ? $"it finishes when nothing has changed for {time.Text()}" : "press Ctrl+C";
        Report.Line(
            json,
            $"copied {Figures.Count(copy.Keys, "key")} of {source.Url} at revision {copy.Revision}, and follows the "
            + $"changes; stop all writers, and then {end}",
            new JsonObject { ["event"] = "copied", ["endpoint"] = source.Url, ["keys"] = copy.Keys, ["revision"] = copy.Revision });
        await copy.FollowAsync(quiet, cancellationToken);

        // The user's signal has ended the wait, and must not end the rest.
        using var timeout = new CancellationTokenSource(WaitTimeout, TimeProvider.System);
        long began = TimeProvider.System.GetTimestamp();
        await copy.CatchUpAsync(timeout.Token);
        long puts = copy.Puts;
        await Task.Delay(Silence, TimeProvider.System, timeout.Token);
        StoreRoot store = await copy.FinishAsync(timeout.Token);
        long revision = copy.Revision;
        foreach (byte[] part in BackupFile.Parts(new BackupHeader(0, store.Revision, IsFinal: true), store)) target.Add(part);
        await copy.CatchUpAsync(timeout.Token);
        if (copy.Puts != puts)
            throw new CommandFailedException(
                $"somebody still writes to {source.Url}, so '{file}' would miss changes since revision {revision}: "
                + "stop all writers, and import again");

        target.Finish();
        TimeSpan took = TimeProvider.System.GetElapsedTime(began);
        Report.Line(
            json,
            $"wrote {file} at revision {revision}, {took.Text()} after the wait was over; "
            + "now stop every member of etcd, or its leaders keep leading; then restore each member of the new cluster from it",
            new JsonObject
            {
                ["event"] = "done",
                ["file"] = file,
                ["revision"] = revision,
                ["tookMs"] = Math.Round(took.TotalMilliseconds, 1),
            });
        return ExitCode.Done;
    }
}
