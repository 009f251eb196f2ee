using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tenure.EndToEnd.Tests.Recovery;

/// <summary>
/// The machines of docs/server/recovery.md, so that its commands run unchanged: n0, n1 and n2 at 10.0.0.1 to 10.0.0.3, in a
/// network namespace. Each has its own /var/lib and /srv, and its member's settings in variables. They share the
/// working directory. The machine n3 at 10.0.0.4 is a spare.
/// </summary>
internal sealed partial class Site : IAsyncDisposable
{
    private const string Network =
        "ip link set lo up; for i in 1 2 3 4 9; do ip address add 10.0.0.$i/32 dev lo; done; echo up; exec sleep infinity";

    /// <summary>Most commands of etcdctl start their timeout before they read the variable for it.</summary>
    private const string EtcdctlWithLongTimeouts = "etcdctl() { command etcdctl --command-timeout 60s \"$@\"; }";

    private static readonly ManualPage Page = new("docs/server/recovery.md");

    private readonly TempFolder _folder = new();
    private readonly Dictionary<string, ChildProcess> _members = [];
    private readonly string[] _names;
    private readonly ChildProcess _namespaces;

    private Site(int members)
    {
        _names = [.. Enumerable.Range(0, members).Select(i => $"n{i}")];
        foreach (string folder in "home bin n0/lib n1/lib n2/lib n3/lib n0/srv n1/srv n2/srv n3/srv".Split(' '))
            Directory.CreateDirectory(_folder[folder]);
        Variables["PATH"] = $"{TenureCommand.PathWithScriptIn(_folder["bin"])}:/usr/sbin";
        _namespaces = ChildProcess.Start("unshare", ["-rnm", "sh", "-ec", Network], Variables);
    }

    /// <summary>More variables for the commands and members that start from now on.</summary>
    public Dictionary<string, string> Variables { get; } = new() { ["ETCDCTL_API"] = "3", ["no_proxy"] = "*", ["NO_PROXY"] = "*" };

    public IReadOnlyList<string> Machines => _names;

    /// <summary>The process of the member that was started last on a machine.</summary>
    public ChildProcess this[string machine] => _members[machine];

    /// <summary>
    /// Creates the machines without starting a member. Skips the test where the system allows no namespaces.
    /// </summary>
    public static async Task<Site> CreateAsync(int members = 3)
    {
        Installed.Program("etcdctl", "etcd-client");
        CommandOutput tried = await Command.RunAsync("sh", ["-c", "PATH=$PATH:/usr/sbin unshare -rnm ip link set lo up"]);
        Skip.If(tried.ExitCode != 0, $"this machine gives us no network of our own: {tried.ErrorText}");
        Skip.If(SourceTree.Root.StartsWith("/var/lib/", StringComparison.Ordinal)
            || SourceTree.Root.StartsWith("/srv/", StringComparison.Ordinal), "the machines would hide the build");
        Site site = new(members);
        await site._namespaces.Output.WaitForLinesAsync(1);
        return site;
    }

    /// <summary>Starts the members of a new cluster, and waits until all are healthy.</summary>
    public async Task StartAsync()
    {
        await Task.WhenAll(_names.Select(name => ServeAsync(name)));
        await UntilHealthyAsync(_names);
    }

    /// <summary>A machine's /var/lib/tenure, as the test sees it.</summary>
    public string DataOf(string machine) => _folder[$"{machine}/lib/tenure"];

    /// <summary>
    /// Runs the blocks of a section of the page, each on the machines in its first line. A block that ends with
    /// <c>tenure serve</c> becomes the machine's member. Before any other block, the member of its machine must be
    /// ready.
    /// </summary>
    /// <param name="blocks">Which blocks of the section; by default all.</param>
    public async Task FollowAsync(string heading, Range? blocks = null)
    {
        string[] all = [.. Page.Blocks("sh", heading)];
        all.ShouldNotBeEmpty(heading);
        foreach (string block in all[blocks ?? ..])
        {
            string[] machines = [.. Machine().Matches(block.Split('\n')[0]).Select(match => match.Value)];
            machines.ShouldNotBeEmpty(block);
            bool serves = block.Contains("\ntenure serve", StringComparison.Ordinal);
            await Task.WhenAll(machines.Select(machine => serves ? ServeAsync(machine, block) : RunAsync(machine, block)));
        }
    }

    /// <summary>
    /// Starts a machine's member with a script that ends with <c>tenure serve</c>, and waits until it listens.
    /// </summary>
    public async Task ServeAsync(string machine, string script = "tenure serve")
    {
        ChildProcess member = await LaunchAsync(machine, script);
        await Eventually.IsTrueAsync($"{machine} listens", () => Listens() || member.HasExited);
        if (member.HasExited) await member.WaitForExitAsync();
        Listens().ShouldBeTrue($"{script}\n{member.Errors}");

        bool Listens() => member.Output.Lines.Any(line => line.Contains("serves clients at", StringComparison.Ordinal));
    }

    /// <summary>Starts a member that must end with exit code 2, and returns its last line.</summary>
    public async Task<string> RefusedAsync(string machine, string script = "tenure serve")
    {
        await LaunchAsync(machine, script);
        return await LastWordsAsync(machine);
    }

    /// <summary>Waits until a member has ended with exit code 2, and returns its line about that.</summary>
    public async Task<string> LastWordsAsync(string machine)
    {
        (await this[machine].WaitForExitAsync()).ShouldBe(2, $"{this[machine].Errors}");
        return this[machine].Errors.Lines.Last(line => line.StartsWith("tenure: ", StringComparison.Ordinal));
    }

    /// <summary>Kills members, as a power failure does.</summary>
    public async Task KillAsync(params string[] machines)
    {
        foreach (string machine in machines) this[machine].Send(Signal.Kill);
        foreach (string machine in machines) await this[machine].WaitForExitAsync();
    }

    /// <summary>Kills members, and leaves their data directories empty.</summary>
    public async Task LoseAsync(params string[] machines)
    {
        await KillAsync(machines);
        foreach (string file in machines.SelectMany(machine => Directory.GetFiles(DataOf(machine)))) File.Delete(file);
    }

    /// <summary>Runs a script that must succeed, and returns its standard output.</summary>
    public async Task<string> RunAsync(string machine, string script)
    {
        CommandOutput output = await TryAsync(machine, script);
        output.ShouldSucceed($"{script}\n{_members.GetValueOrDefault(machine)?.Errors}");
        return output.Text;
    }

    /// <summary>Runs a script, whatever comes of it. Clients speak to the member of this machine.</summary>
    public Task<CommandOutput> TryAsync(string machine, string script) =>
        Command.RunAsync("nsenter", Arguments(machine, script), environment: VariablesOf(machine), within: 2 * Eventually.Deadline);

    /// <summary>Starts a command that runs until it is stopped. It takes the place of the shell, so that signals reach it.</summary>
    public ChildProcess Start(string machine, string command) =>
        ChildProcess.Start("nsenter", Arguments(machine, $"exec {command}"), VariablesOf(machine));

    /// <summary>Repeats a script until it succeeds.</summary>
    public Task UntilAsync(string machine, string script) =>
        Eventually.IsTrueAsync($"{script} on {machine}", async _ => (await TryAsync(machine, script)).ExitCode == 0);

    public Task UntilHealthyAsync(params string[] machines) =>
        Task.WhenAll(machines.Select(machine => UntilAsync(machine, "curl -fs -m 5 $ETCDCTL_ENDPOINTS/health")));

    /// <summary>Writes a key, and returns the revision, which is a fencing token.</summary>
    public async Task<long> PutAsync(string machine, string key) =>
        JsonElement.Parse(await RunAsync(machine, $"etcdctl put {key} value --write-out json"))
            .GetProperty("header").GetProperty("revision").GetInt64();

    /// <summary>
    /// Waits until a member's own files have the first put. A member confirms a put when any majority has stored it,
    /// and its own disk may not be among them.
    /// </summary>
    public Task UntilStoredAsync(string machine) =>
        UntilAsync(machine, "grep -q value /var/lib/tenure/*.wal /var/lib/tenure/*.snap");

    /// <summary>Returns all keys, read with a quorum.</summary>
    public async Task<string[]> KeysAsync(string machine) =>
        (await RunAsync(machine, "etcdctl get '' --prefix --keys-only")).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>
    /// Makes a machine's /var/lib a file system of this size. Its files are visible only to scripts then.
    /// </summary>
    public async Task LimitDiskAsync(string machine, string size) =>
        (await Command.RunAsync(
            "nsenter", [.. Enter, "mount", "-t", "tmpfs", "-o", $"size={size}", "tmpfs", _folder[$"{machine}/lib"]])).ExitCode.ShouldBe(0);

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess process in _members.Values.Append(_namespaces)) await process.DisposeAsync();
        _folder.Dispose();
    }

    private static string Address(string machine) => $"http://10.0.0.{machine[1] - '0' + 1}";

    [GeneratedRegex(@"\bn[0-2]\b")]
    private static partial Regex Machine();

    private string[] Enter => ["--target", $"{_namespaces.Id}", "--user", "--net", "--mount", "--preserve-credentials"];

    private async Task<ChildProcess> LaunchAsync(string machine, string script)
    {
        if (_members.Remove(machine, out ChildProcess? before))
        {
            before.HasExited.ShouldBeTrue($"the member of {machine} is still running");
            await before.DisposeAsync();
        }

        // The member takes the place of the shell, so that signals reach it.
        string serves = $"tenure() {{ [ $1 != serve ] || exec tenure \"$@\"; command tenure \"$@\"; }}\n{script}";
        return _members[machine] = ChildProcess.Start("nsenter", Arguments(machine, serves), VariablesOf(machine));
    }

    private string[] Arguments(string machine, string script) =>
        [
            .. Enter,
            "unshare",
            "-m",
            "sh",
            "-ec",
            $"mount --bind \"$0/{machine}/lib\" /var/lib; mount --bind \"$0/{machine}/srv\" /srv; "
            + $"cd \"$0/home\"\n{EtcdctlWithLongTimeouts}\n{script}",
            _folder.FullName,
        ];

    private Dictionary<string, string> VariablesOf(string machine)
    {
        Dictionary<string, string> variables = new()
        {
            ["ETCD_NAME"] = machine,
            ["ETCD_DATA_DIR"] = "/var/lib/tenure",
            ["ETCD_LISTEN_CLIENT_URLS"] = $"{Address(machine)}:2379",
            ["ETCD_LISTEN_PEER_URLS"] = $"{Address(machine)}:2380",
            ["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = $"{Address(machine)}:2380",
            ["ETCD_INITIAL_CLUSTER"] = string.Join(',', _names.Select(name => $"{name}={Address(name)}:2380")),
            ["ETCD_INITIAL_CLUSTER_TOKEN"] = "production",
            ["ETCD_ELECTION_TIMEOUT"] = "1500",
            ["ETCDCTL_ENDPOINTS"] = $"{Address(machine)}:2379",
            ["ETCDCTL_DIAL_TIMEOUT"] = "30s",
        };
        foreach ((string name, string value) in Variables) variables[name] = value;
        return variables;
    }
}
