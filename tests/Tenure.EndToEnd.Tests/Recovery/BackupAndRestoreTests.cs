using System.Text.RegularExpressions;
using Tenure.EndToEnd.Tests.Etcdctl;

namespace Tenure.EndToEnd.Tests.Recovery;

/// <summary>
/// Backups of data directories, and restores with the files and directories that real installations have.
/// </summary>
[Trait("Category", "All")]
public sealed partial class BackupAndRestoreTests : IDisposable
{
    private const string Ready = "is ready for member";

    private readonly TempFolder _folder = new();
    private readonly TempFolder _programs = new();
    private readonly Dictionary<string, string> _variables;

    public BackupAndRestoreTests()
    {
        _variables = new() { ["PATH"] = TenureCommand.PathWithScriptIn(_programs.FullName), ["ETCDCTL_API"] = "3" };
        File.Copy(Released.Previous["users.backup"], _folder["saved"]);
    }

    public static TheoryData<string> Releases => Released.With("cluster");

    public void Dispose()
    {
        _folder.Dispose();
        _programs.Dispose();
    }

    [SkippableTheory]
    [MemberData(nameof(Releases))]
    public async Task A_directory_of_a_release_is_saved_from_a_read_only_medium_with_a_torn_tail(string commit)
    {
        await NeedsNamespacesAsync();
        await RunAsync($"cp -r '{new Released(commit)["cluster/n0"]}' data; tenure backup data whole; "
            + "printf 'torn write' >>data/0000000000000001.wal");

        await RunAsync("unshare -rm sh -ec 'mount -o bind,ro data data; tenure backup data torn'; cmp whole torn");
        await RunAsync("rm data/lock; cp -r data before; tenure backup data - | tenure restore - --data-dir new; diff -r data before");
    }

    [SkippableFact]
    public async Task A_killed_leader_and_a_learner_are_saved_with_all_they_have_stored_but_not_while_they_run()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        await site.StartAsync();
        await site.RunAsync("n0", "tenure member add n1 --learner --peer-urls http://10.0.0.2:2380");
        await site.ServeAsync(
            "n1", "tenure serve --initial-cluster-state existing --initial-cluster $ETCD_INITIAL_CLUSTER,n1=http://10.0.0.2:2380");
        long last = await site.PutAsync("n0", "a");
        await site.UntilStoredAsync("n1");

        CommandOutput refused = await site.TryAsync("n0", "tenure backup /var/lib/tenure saved");
        (refused.ExitCode, refused.ErrorText).ShouldBe(
            (2, "tenure: cannot save '/var/lib/tenure': its member is running; "
                + "stop it first, or name its client URL instead of the directory"));
        await site.RunAsync("n0", "tenure backup http://10.0.0.1:2379 saved");
        await site.KillAsync("n0", "n1");

        foreach (string machine in (string[])["n0", "n1"])
            (await site.RunAsync(machine, "tenure backup /var/lib/tenure saved")).ShouldContain($"at revision {last} ");
        await site.ServeAsync("n1", "tenure serve --force-new-cluster");
        (await site.KeysAsync("n1")).ShouldBe(["a"]);
    }

    [Fact]
    public async Task What_is_no_data_directory_does_not_replace_a_backup()
    {
        await RunAsync("mkdir empty; cp saved before");

        (await RefusedAsync("tenure backup empty saved")).ShouldEndWith("it is a directory without the data of a member");
        (await RefusedAsync("tenure backup ./missing saved")).ShouldEndWith("there is no such directory");

        await RunAsync("cmp saved before; rmdir empty");
    }

    [Theory]
    [InlineData("rm data/*.wal")]
    [InlineData("truncate -s 200 data/0000000000000001.wal")]
    public async Task A_damaged_directory_is_saved_only_on_request(string damage)
    {
        await RunAsync($"cp -r '{Released.Previous["cluster/n0"]}' data; {damage}; cp saved before");

        string said = await RefusedAsync("tenure backup data saved");

        (await RunAsync($"cmp saved before; tenure backup data saved {said.Split(' ')[^1]} 2>&1")).ShouldContain("may be missing");
        (await RunAsync("tenure backup choose saved 2>&1")).ShouldContain("comes from a damaged directory");
        (await RunAsync("tenure restore saved")).ShouldContain(Ready);
    }

    [Fact]
    public async Task Damage_that_costs_no_write_gets_a_warning_and_the_same_backup()
    {
        await RunAsync($"cp -r '{Released.Previous["cluster/n0"]}' data; tenure backup data whole; "
            + "printf damage | dd of=data/0000000000000001.wal bs=1 seek=200 conv=notrunc status=none");

        (await RunAsync("tenure backup data saved 2>&1; cmp whole saved")).ShouldContain("all writes that this member had stored are kept");
    }

    [Fact]
    public async Task Survivors_are_compared_only_within_their_cluster()
    {
        await RunAsync($"tenure backup '{Released.Previous["cluster/n0"]}' old; cp old equal; "
            + "tenure restore old --data-dir data; tenure backup data new");

        (await RunAsync("tenure backup choose old equal --json")).ShouldStartWith("""{"file":"old","member":"n0","lastTerm":""");
        (await RunAsync("tenure backup verify new --json")).ShouldContain("\"lastTerm\":1,\"lastIndex\":1,\"partial\":false");
        (await RefusedAsync("tenure backup choose old new")).ShouldContain("the cluster that clients used last");
    }

    [Fact]
    public async Task A_backup_of_version_878_cannot_be_compared() =>
        (await RefusedAsync($"tenure backup choose '{Released.Version878["users.backup"]}'"))
            .ShouldContain("does not say where its member's log ends");

    [Fact]
    public async Task A_directory_or_file_with_the_name_verify_is_not_taken_for_the_command()
    {
        await RunAsync("tenure restore saved --data-dir verify; cp saved before");

        (await RefusedAsync("tenure backup verify saved")).ShouldContain("write ./verify to save it");

        (await RunAsync("cmp saved before; mkdir other; cd other; tenure backup ../verify verify; cat verify | tenure backup verify -"))
            .ShouldContain("standard input is intact");
    }

    [Fact]
    public async Task A_backup_goes_into_a_named_pipe_and_fails_if_nobody_reads_it()
    {
        string save = $"tenure backup '{Released.Previous["users"]}'";

        (await RunAsync($"mkfifo pipe; {save} pipe & tenure restore pipe --data-dir new; wait $!; test -p pipe")).ShouldContain(Ready);
        (await TryAsync($"exec 3<>pipe 4>pipe 3<&-; {save} - >&4")).ExitCode.ShouldBe(1);
    }

    [SkippableTheory]
    [InlineData("gzip", "gzip <saved >file", "gzip")]
    [InlineData("xz", "xz <saved >file", "xz-utils")]
    [InlineData("zstd", "zstd <saved >file", "zstd")]
    [InlineData("bzip2", "bzip2 <saved >file", "bzip2")]
    [InlineData("lz4", "lz4 <saved >file", "lz4")]
    [InlineData("base64", "base64 <saved >file", "coreutils")]
    [InlineData("tar", "tar -cf file saved", "tar")]
    [InlineData("zip", "zip - saved >file", "zip")]
    public async Task A_packed_backup_is_named_with_the_command_that_unpacks_it(string kind, string pack, string package)
    {
        Skip.If((await TryAsync($"{pack}; rm saved")).ExitCode != 0, $"the Debian package {package} is not installed");

        string said = await RefusedAsync("tenure restore file");

        said.ShouldContain($" {kind}");
        string advised = Advised().Match(said).Groups[1].Value;
        (await RunAsync(advised.Contains("restore", StringComparison.Ordinal) ? advised : $"{advised}; tenure restore saved"))
            .ShouldContain(Ready);
    }

    [Theory]
    [InlineData("'my data'", "the data directory of a member")]
    [InlineData("'my data'/*.wal", "a log segment")]
    [InlineData("'my data'/*.snap", "a snapshot file")]
    public async Task A_data_directory_and_its_files_are_named_with_the_command_that_saves_them(string file, string kind)
    {
        string said = await RefusedAsync($"cp -r '{Released.Previous["users"]}' 'my data'; tenure restore {file}");

        said.ShouldContain(kind);
        (await RunAsync($"{Advised().Match(said).Groups[1].Value}; tenure restore FILE")).ShouldContain(Ready);
    }

    [Theory]
    [InlineData(": | tenure restore -", "standard input cannot be restored: it is empty")]
    [InlineData("head -c 5 saved | tenure restore -", "standard input cannot be restored: it is truncated")]
    [InlineData("head -c -1 saved | tenure restore /dev/stdin", "'/dev/stdin' cannot be restored: it is truncated")]
    [InlineData(@"printf '\377\376T\0E\0N\0' | tenure restore -", "it was converted to UTF-16 text")]
    [InlineData("script -qec 'tenure restore -' /dev/null >&2", "it is a terminal; pipe the backup into this command, or name its file")]
    [InlineData("script -qec 'tenure backup ./data -' /dev/null >&2", "standard output is a terminal; redirect it, or name a file")]
    [InlineData("tenure backup choose", "needs one FILE for each survivor")]
    [InlineData("head -c 100 saved | tenure backup choose -", "it is truncated")]
    [InlineData("tenure backup verify <saved", "needs one FILE")]
    [InlineData("tenure backup verify saved saved", "needs one FILE")]
    [InlineData("gzip <saved | tenure backup verify -", "`gzip -dc FILE | tenure backup verify -`")]
    [InlineData("tenure restore saved --wal-dir log", "--wal-dir: the log is always in --data-dir")]
    [InlineData("tenure restore saved --data-dir saved", "--data-dir 'saved' is a file")]
    [InlineData("tenure restore saved --data-dir .", "--data-dir '.' exists and contains 'saved', and nothing is overwritten")]
    public async Task Bad_input_gets_one_line_and_nothing_is_written(string script, string problem)
    {
        (await RefusedAsync(script)).ShouldContain(problem);

        Directory.GetFileSystemEntries(_folder.FullName).ShouldBe([_folder["saved"]]);
    }

    [SkippableFact]
    public async Task A_snapshot_of_etcd_is_named_with_the_way_to_import_it()
    {
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync();
        ClusterMember member = etcd.Members[0];
        await new Client(etcd.Endpoints, "no prefix").RunAsync("put", "a", "1");
        await RunAsync($"etcdctl --endpoints {member.ClientUrl} snapshot save etcd.db");
        (await RefusedAsync($"tenure backup {member.ClientUrl} saved")).ShouldContain("use tenure import");
        await member.KillAsync();
        (await RefusedAsync($"tenure restore {member.DataFolder}")).ShouldContain("a data directory of etcd");
        (await RefusedAsync($"tenure backup {member.DataFolder} saved")).ShouldContain("a data directory of etcd");

        string said = await RefusedAsync("tenure restore etcd.db");

        said.ShouldContain("it is an etcd snapshot");
        string[] advised = [.. Advised().Matches(said).Select(match => match.Groups[1].Value)];
        // etcd 3.4 has the command in etcdctl.
        await RunAsync($"etcdutl() {{ etcdctl \"$@\"; }}; {advised[0]}; rm -r {member.DataFolder}; mv default.etcd {member.DataFolder}");
        await member.RestartAsync();
        await etcd.UntilHealthyAsync();
        (await RunAsync($"{advised[1].Replace("URL", member.ClientUrl, StringComparison.Ordinal)} --until-quiet 1; {advised[2]}"))
            .ShouldContain("copied 1 key");
    }

    [SkippableFact]
    public async Task A_mount_point_behind_a_link_is_filled_with_the_flags_of_etcdutl_and_is_left_empty_if_it_is_too_small()
    {
        await NeedsNamespacesAsync();

        await RunAsync("""
            mkdir -p parent/volume; ln -s parent/volume link
            unshare -rm sh -ec '
                mount -o bind,ro parent parent; mount -t tmpfs -o size=4k tmpfs link; mkdir link/lost+found
                if tenure restore saved --data-dir link; then exit 1; fi
                test "$(ls link)" = lost+found
                mount -o remount,size=1m parent/volume
                tenure restore saved --data-dir link/ --skip-hash-check=true --mark-compacted --bump-revision 5 --initial-memory-map-size 1000 --wal-dir=
                test -L link -a -d link/lost+found -a -f link/restored'
            """);
    }

    [SkippableFact]
    public async Task Root_restores_for_the_owner_of_the_directory_and_the_owner_needs_no_access_to_its_parent()
    {
        Skip.IfNot(Environment.IsPrivilegedProcess && OperatingSystem.IsLinux(), "only root can give files away");

        (await RunAsync("install -d -o 4711 -g 4712 data; tenure restore saved --data-dir data >&2; stat -c %u:%g data/* | sort -u"))
            .ShouldBe("4711:4712");

        // In a user namespace, root has no rights to the files of other users.
        await NeedsNamespacesAsync();
        await RunAsync("install -d -o 4711 -m 711 parent; install -d -o 4711 parent/data");
        (await RefusedAsync("unshare -r tenure restore saved --data-dir parent/data")).ShouldEndWith("give it to this user with chown -R");
        (await RunAsync("chown -R root parent/data; unshare -r tenure restore saved --data-dir parent/data")).ShouldContain(Ready);
    }

    [SkippableTheory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_restore_that_was_killed_is_repeated_and_no_member_starts_before(int rename)
    {
        Installed.Program("strace", "strace");
        await TryAsync($"strace -f -o trace -e inject=/^rename:signal=KILL:when={rename} tenure restore saved --data-dir data");

        using PortLease client = PortLease.Take(), peer = PortLease.Take();
        string urls = $"--listen-client-urls http://127.0.0.1:{client.Number} --listen-peer-urls http://127.0.0.1:{peer.Number}";
        (await RefusedAsync($"exec tenure serve --data-dir data {urls}"))
            .ShouldEndWith("has not finished; run the same tenure restore again");

        (await RunAsync("tenure restore saved --data-dir data; tenure backup data again")).ShouldContain(Ready);
        (await RefusedAsync("tenure restore saved --data-dir data")).ShouldContain("contains the data of a member");
        (await RunAsync("mkdir old; mv data/* old; tenure restore saved --data-dir data")).ShouldContain(Ready);
    }

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Advised();

    private async Task NeedsNamespacesAsync() =>
        Skip.If((await TryAsync("unshare -rm true")).ExitCode != 0, "this machine lets us mount nothing");

    private Task<CommandOutput> TryAsync(string script) =>
        Command.RunAsync("sh", ["-ec", script], environment: _variables, workingDirectory: _folder.FullName);

    private async Task<string> RunAsync(string script)
    {
        CommandOutput output = await TryAsync(script);
        output.ShouldSucceed(script);
        return output.Text;
    }

    private async Task<string> RefusedAsync(string script)
    {
        CommandOutput output = await TryAsync(script);
        output.ExitCode.ShouldBe(2, $"{script}\n{output.ErrorText}");
        return output.ErrorLines.ShouldHaveSingleItem();
    }
}
