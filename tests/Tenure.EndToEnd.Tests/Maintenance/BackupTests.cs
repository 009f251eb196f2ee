using System.Text.Json;
using Tenure.EndToEnd.Tests.Etcdctl;
using Tenure.EndToEnd.Tests.Failures;

namespace Tenure.EndToEnd.Tests.Maintenance;

/// <summary>Backups, and new clusters that begin with them.</summary>
[Trait("Category", "All")]
public sealed class BackupTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact]
    public async Task A_cluster_is_restored_from_a_backup_and_gives_no_token_twice()
    {
        await using TenureCluster old = await TenureCluster.StartAsync();
        Client ctl = new(old.Endpoints, "no prefix");
        await ctl.RunAsync("put", "a", "1");
        await ctl.RunAsync("put", "a", "2");
        await ctl.RunAsync("put", "gone", "1");
        await ctl.RunAsync("del", "gone");
        await RunAsync("backup", old.Endpoints, _folder["backup"]);
        await ctl.RunAsync("put", "later", "1");
        long last = await RevisionAsync(ctl);

        await using RestoredCluster restored = await RestoredCluster.StartAsync(_folder["backup"]);

        foreach (string url in restored.ClientUrls)
            (await new Client(url, "no prefix").RunAsync("get", "", "--prefix")).ShouldBe(["a", "2"]);
        Client now = new(restored.ClientUrls[0], "no prefix");
        (await now.RunAsync("put", "b", "1")).ShouldBe(["OK"]);
        (await now.JsonAsync("get", "b")).GetProperty("kvs")[0].GetProperty("create_revision").GetInt64()
            .ShouldBeGreaterThan(last + 1_000_000_000_000);
        (await now.OutputOfAsync("", "watch", "later", "--rev", $"{last}")).ErrorText.ShouldContain("required revision has been compacted");

        // A member that is added later has to get what was restored, although no entry of the log contains it.
        (await new Client(await restored.JoinAsync(), "no prefix").RunAsync("get", "a")).ShouldBe(["a", "2"]);
        (await restored.RestoreAgainAsync(_folder["backup"])).ShouldContain("has run before");
    }

    [SkippableFact]
    public async Task Tokens_rise_also_when_a_backup_is_restored_twice_or_an_older_one_after_it()
    {
        await using (TenureCluster old = await TenureCluster.StartAsync()) await RunAsync("backup", old.Endpoints, _folder["first"]);
        long highest = 0;

        foreach (string backup in (string[])["first", "second", "second", "first"])
        {
            await using RestoredCluster restored = await RestoredCluster.StartAsync(_folder[backup]);
            if (highest == 0) await RunAsync("backup", restored.ClientUrls[0], _folder["second"]);
            Client ctl = new(restored.ClientUrls[0], "no prefix");
            (await RevisionAsync(ctl)).ShouldBeGreaterThan(highest, backup);
            await ctl.RunAsync("put", "a", "1");
            highest = await RevisionAsync(ctl);
        }
    }

    [SkippableFact]
    public async Task What_etcdctl_has_saved_is_restored_too()
    {
        await using TenureCluster old = await TenureCluster.StartAsync();
        Client ctl = new(old.Endpoints, "no prefix");
        await ctl.RunAsync("put", "a", "1");
        await ctl.RunAsync("snapshot", "save", _folder["saved"]);

        (await RunAsync("restore", _folder["saved"], "--data-dir", _folder["data"] + "/")).Text
            .ShouldContain("is ready for member 'default'");
    }

    [SkippableFact]
    public async Task A_damaged_backup_is_refused_in_one_line_and_nothing_is_written()
    {
        await using TenureCluster old = await TenureCluster.StartAsync();
        await new Client(old.Endpoints, "no prefix").RunAsync("put", "a", new string('v', 2000));
        await RunAsync("backup", old.Endpoints, _folder["backup"]);
        byte[] bytes = await File.ReadAllBytesAsync(_folder["backup"]);
        await File.WriteAllBytesAsync(_folder["cut"], bytes[..^512]);
        bytes[100] ^= 1;
        await File.WriteAllBytesAsync(_folder["flipped"], bytes);
        await File.WriteAllTextAsync(_folder["other"], "no backup");

        const string Advice = "copy it again from its source, or use another backup";
        foreach ((string name, string reason) in new[]
        {
            ("cut", $"it is truncated; {Advice}"),
            ("flipped", $"it is damaged: the checksum does not match at byte 48; {Advice}"),
            ("other", "it does not begin like a backup of tenure"),
        })
        {
            CommandOutput output = await TenureCommand.RunAsync("restore", _folder[name], "--data-dir", _folder["data"]);
            output.ExitCode.ShouldBe(2);
            output.ErrorLines.ShouldHaveSingleItem().ShouldBe($"tenure: '{_folder[name]}' cannot be restored: {reason}");
            CommandOutput verified = await TenureCommand.RunAsync("backup", "verify", _folder[name]);
            (verified.ExitCode, verified.ErrorText).ShouldBe((2, output.ErrorText));
        }

        Directory.GetDirectories(_folder.FullName).ShouldBeEmpty();
        await RunAsync("restore", _folder["backup"], "--data-dir", _folder["data"]);
        CommandOutput again = await TenureCommand.RunAsync("restore", _folder["backup"], "--data-dir", _folder["data"]);
        (again.ExitCode, again.ErrorLines.Count).ShouldBe((2, 1));
    }

    [Fact]
    public async Task An_empty_member_without_a_leader_does_not_replace_a_backup()
    {
        using PortLease client = PortLease.Take(), peer = PortLease.Take(), absent = PortLease.Take();
        string[] urls = [.. new[] { client, peer, absent }.Select(port => $"http://127.0.0.1:{port.Number}")];
        await using ChildProcess member = TenureCommand.Start(
            "serve",
            "--data-dir",
            _folder["data"],
            "--listen-client-urls",
            urls[0],
            "--listen-peer-urls",
            urls[1],
            "--initial-cluster",
            $"default={urls[1]},other={urls[2]}");
        await member.Output.WaitForLinesAsync(1);
        await File.WriteAllTextAsync(_folder["backup"], "good");

        (await TenureCommand.RunAsync("backup", urls[0], _folder["backup"])).ErrorText.ShouldContain("neither keys nor a leader");

        (await File.ReadAllTextAsync(_folder["backup"])).ShouldBe("good");
    }

    [SkippableFact]
    public async Task A_live_etcd_is_imported_with_its_revisions_and_leases()
    {
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync();
        Client old = new(etcd.Endpoints, "no prefix");
        string lease = (await old.RunAsync("lease", "grant", "600"))[0].Split(' ')[1];
        await old.RunAsync("put", "a", "1");
        await old.RunAsync("put", "a", "2");
        await old.RunAsync("put", "leased", "1", "--lease", lease);

        await using ChildProcess import = TenureCommand.Start("import", etcd.Endpoints, _folder["import"]);
        await import.Output.WaitForAsync(line => line.Contains("copied 2 keys", StringComparison.Ordinal), "the keys are copied");
        await old.RunAsync("put", "b", "1");
        await old.RunAsync("del", "a");
        await old.RunAsync("put", "a", "3");
        import.Send(Signal.Interrupt);
        (await import.WaitForExitAsync()).ShouldBe(0, import.Errors.ToString());

        await using RestoredCluster restored = await RestoredCluster.StartAsync(_folder["import"]);
        Client now = new(restored.ClientUrls[2], "no prefix");
        (await KeysAsync(now)).ShouldBe(await KeysAsync(old));
        (await RevisionAsync(now)).ShouldBe(await RevisionAsync(old));
        (await now.RunAsync("lease", "timetolive", lease, "--keys")).Single().ShouldContain("granted with TTL(600s)");
        (await now.RunAsync("lease", "revoke", lease)).ShouldBe([$"lease {lease} revoked"]);
        (await now.RunAsync("get", "leased")).ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_restore_makes_every_new_name_durable()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        await RunAsync("backup", cluster.Endpoints, _folder["backup"]);

        CommandOutput traced = await Command.RunAsync(
            Installed.Program("strace", "strace"),
            [
                "-f",
                "-y",
                "-e",
                "trace=fsync",
                TenureCommand.Program,
                TenureCommand.File,
                "restore",
                _folder["backup"],
                "--data-dir",
                _folder["new/data/"],
            ]);

        foreach (string directory in new[] { _folder.FullName, _folder["new"], _folder["new/data"] })
            traced.ErrorText.ShouldContain($"<{directory}>");
    }

    [SkippableFact]
    public async Task An_import_writes_no_file_while_somebody_still_writes()
    {
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync(new ClusterOptions(InMemory: true));
        await using Writer forgotten = new(etcd);
        await forgotten.MakesProgressAsync();
        await using ChildProcess import = TenureCommand.Start("import", etcd.Endpoints, _folder["import"]);
        await import.Output.WaitForLinesAsync(1);

        import.Send(Signal.Interrupt);

        (await import.WaitForExitAsync()).ShouldBe(1);
        $"{import.Errors}".ShouldContain("somebody still writes");
        Directory.GetFiles(_folder.FullName).ShouldBeEmpty();
    }

    private static async Task<string> KeysAsync(Client ctl) => (await ctl.JsonAsync("get", "", "--prefix")).GetProperty("kvs").GetRawText();

    private static async Task<long> RevisionAsync(Client ctl)
    {
        JsonElement answer = await ctl.JsonAsync("get", "no such key");
        return answer.GetProperty("header").GetProperty("revision").GetInt64();
    }

    private static async Task<CommandOutput> RunAsync(params string[] arguments)
    {
        CommandOutput output = await TenureCommand.RunAsync(arguments);
        output.ShouldSucceed();
        return output;
    }
}
