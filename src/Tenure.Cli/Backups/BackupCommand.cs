using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Etcd;
using Tenure.Node.Recovery;
using Tenure.Node.Snapshots;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Backups;

/// <summary>Saves the data of a cluster to a file, as <c>etcdctl snapshot save</c> does.</summary>
internal static class BackupCommand
{
    public static Command Create()
    {
        Argument<string[]> where =
            BackupArguments.Create(" Instead of URLs: the data directory of a stopped member. FILE - is standard output.");
        Option<bool> allowsLoss = new("--allow-data-loss")
        {
            Description = "From a damaged data directory, save the newest intact snapshot and the log up to the first lost entry.",
        };
        Option<bool> json = CommonOptions.Json();
        var command = new Command("backup", """
            Save the data of a cluster of tenure serve to a file for tenure restore, or verify such a file.

            With URLs it needs one running member, and no majority. etcdctl's variables apply. Its snapshot save writes the same file.
            With the data directory of a stopped member it needs no login either, and does not change the directory.

            tenure backup verify FILE checks a backup as tenure restore does, and writes nothing. FILE - is standard input.
            tenure backup choose FILE... compares backups of the data directories of survivors, and names the one to recover from.
            """) { where, allowsLoss, json };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            string[] words = parsed.GetValue(where)!;
            if (IsCommand(words, SurvivorChoice.Word))
                return await SurvivorChoice.RunAsync(words[1..], parsed.GetValue(json), cancellationToken);
            if (IsCommand(words, BackupVerification.Word))
                return await BackupVerification.RunAsync(words[1..], parsed.GetValue(json), cancellationToken);
            (string[]? endpoints, string file) = BackupArguments.Split(words);
            if (BackupOutput.IsStandard(file))
            {
                if (!Console.IsOutputRedirected)
                    throw new UsageException("standard output is a terminal; redirect it, or name a file");
                // Nothing but the backup may go there.
                Console.SetOut(Console.Error);
            }

            bool isDirectory = words.Length == 2 && SourceDirectory.IsNamedBy(words[0]);
            (string source, long revision, long length) = isDirectory
                ? SaveDirectory(words[0], parsed.GetValue(allowsLoss), file, cancellationToken)
                : await SaveMemberAsync(endpoints, file, cancellationToken);
            Report.Line(
                parsed.GetValue(json),
                $"saved {source} at revision {revision} to {(file == "-" ? "standard output" : file)} ({Figures.Size(length)})",
                new JsonObject
                {
                    [isDirectory ? "dataDir" : "endpoint"] = source,
                    ["revision"] = revision,
                    ["file"] = file,
                    ["bytes"] = length,
                });
            return ExitCode.Done;
        });
        return command;
    }

    private static bool IsCommand(string[] words, string word)
    {
        if (words[0] != word) return false;
        // A wrong guess would either replace the backup, or report success without having saved one.
        if (words.Length == 2 && FileKinds.IsDataDirectory(word))
            throw new UsageException(
                $"'{word}' is also a data directory here; write ./{word} to save it, or {word} the file from another working directory");
        return true;
    }

    private static (string Source, long Revision, long Length) SaveDirectory(
        string directory, bool allowsLoss, string file, CancellationToken cancellationToken)
    {
        StoppedMember member = SourceDirectory.Read(directory, allowsLoss);
        using var target = new BackupOutput(file);
        BackupHeader header = new(member.ClusterId, member.Store.Revision, IsFinal: false);
        string name = member.Members.Members.FirstOrDefault(each => each.Id == member.Id)?.Name ?? "";
        BackupSource source = new(name, member.Last, IsPartial: member.Loss is not null);
        foreach (byte[] part in BackupFile.Parts(header, member.Store, source))
        {
            cancellationToken.ThrowIfCancellationRequested();
            target.Add(part);
        }

        target.Finish();
        return (directory, member.Store.Revision.Value, target.Length);
    }

    /// <summary>A member whose volume is missing starts empty, and its backup would replace a good one.</summary>
    private static async Task CheckAsync(SourceMember member, CancellationToken cancellationToken)
    {
        StatusResponse status = await member.CallAsync(EtcdMethods.Status, new StatusRequest(), StatusResponse.Parser, cancellationToken);
        if (status.Leader != 0) return;
        if (status.Header.Revision <= 1)
        {
            // A member that was restarted without a quorum looks the same, although its keys are in its log.
            throw new CommandFailedException(
                $"{member.Url} knows neither keys nor a leader, so nothing was saved; ask another member, or stop this one and "
                    + "save its data with 'tenure backup DATA-DIR FILE'");
        }

        Warning.Say($"{member.Url} knows no leader, so the backup may lack the last writes");
    }

    private static async Task<(string Source, long Revision, long Length)> SaveMemberAsync(
        string[]? endpoints, string file, CancellationToken cancellationToken)
    {
        using SourceMember member = await SourceMember.FindAsync(EtcdctlVariables.ReadValid(endpoints), cancellationToken);
        await CheckAsync(member, cancellationToken);
        using var target = new BackupOutput(file);
        using IncrementalHash digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        long revision = 0;
        byte[]? last = null;
        try
        {
            // The last part is the digest of the others.
            await foreach (SnapshotResponse part in member.Client.SnapshotAsync(cancellationToken))
            {
                if (last is null && !BackupHeader.TryRead(part.Blob.Span, out _, out _))
                    throw new UsageException(
                        $"{member.Url} is not a member of tenure serve: "
                        + "use tenure import to move an etcd, or etcdctl snapshot save to restore it as an etcd");
                if (last is not null) digest.AppendData(last);
                last = part.Blob.ToByteArray();
                revision = part.Header.Revision;
                target.Add(last);
            }
        }
        catch (EtcdException exception)
        {
            throw member.Failure(exception);
        }

        if (last is null || !digest.GetHashAndReset().AsSpan().SequenceEqual(last))
            throw new CommandFailedException($"{member.Url}: the backup did not arrive completely; try again");
        target.Finish();
        return (member.Url, revision, target.Length);
    }
}
