namespace Tenure.Embedded.Tests.Deployments;

/// <summary>
/// Machines on one bridge, each a network namespace with one address. Nothing leads out of it. A process keeps each namespace
/// alive, so all is gone when the test is.
/// </summary>
internal sealed class Network : IAsyncDisposable
{
    private const string Hold = "echo ready && exec cat";

    private readonly TempFolder _folder = new();
    private readonly ChildProcess _bridge = ChildProcess.Start("unshare", ["-rn", "sh", "-c", Hold]);
    private readonly Dictionary<string, ChildProcess> _machines = [];

    private Network()
    {
        File.WriteAllText(_folder["nsswitch.conf"], "hosts: files\n");
        Publish([]);
    }

    public static async Task<bool> IsAvailableAsync()
    {
        string probe = Script("ip link add lan type bridge; ip link add type veth; nft add table bridge lan");
        return OperatingSystem.IsLinux() && (await Command.RunAsync("unshare", ["-rnm", "sh", "-c", probe])).ExitCode == 0;
    }

    public static async Task<Network> StartAsync(IEnumerable<string> machines)
    {
        Network network = new();
        await network._bridge.Output.WaitForLinesAsync(1);
        await RunAsync(network._bridge, "ip link add lan type bridge; ip link set lan up");
        await network.PartitionAsync([]);
        foreach (string name in machines) await network.AddAsync(name);
        return network;
    }

    /// <summary>Replaces a machine's address. Nothing responds at the former one.</summary>
    public Task SetAddressAsync(string machine, string address) =>
        RunAsync(_machines[machine], $"ip -4 address flush dev eth0; ip address add {address}/16 dev eth0");

    /// <summary>Replaces the /etc/hosts of all machines. The file is written in place, because a mount keeps its inode.</summary>
    public void Publish(IEnumerable<(string Host, string Address)> names) =>
        File.WriteAllLines(_folder["hosts"], ["127.0.0.1 localhost", .. names.Select(name => $"{name.Address} {name.Host}")]);

    /// <summary>Drops all packets between these machines and the others. ARP still passes, so no sender gets an error.</summary>
    public Task PartitionAsync(IReadOnlyCollection<string> side)
    {
        string ports = $"{{ {string.Join(", ", side.Select(name => $"\"{name}\""))} }}";
        string drops = side.Count == 0
            ? ""
            : $"ether type ip iifname {ports} oifname != {ports} drop; ether type ip iifname != {ports} oifname {ports} drop;";
        return RunAsync(
            _bridge, $"nft 'flush ruleset; table bridge lan {{ chain cut {{ type filter hook forward priority 0; {drops} }}; }}'");
    }

    /// <summary>Starts this assembly on a machine. The variables follow the shell, because dash drops those with a dash.</summary>
    public ChildProcess Start(string machine, IEnumerable<string> variables, string verb) => ChildProcess.Start(
        "nsenter",
        [
            .. Enter(_machines[machine]), "unshare", "-m", "sh", "-c",
            "mount --bind \"$0/hosts\" /etc/hosts && mount --bind \"$0/nsswitch.conf\" /etc/nsswitch.conf && exec env \"$@\"",
            _folder.FullName, .. variables, "dotnet", "exec", typeof(Network).Assembly.Location, verb,
        ]);

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess holder in _machines.Values.Append(_bridge)) await holder.DisposeAsync();
        _folder.Dispose();
    }

    private static string[] Enter(ChildProcess holder) => ["--target", $"{holder.Id}", "--user", "--net", "--preserve-credentials"];

    /// <summary>Only root has these folders in its path.</summary>
    private static string Script(string commands) => $"set -e; PATH=$PATH:/usr/sbin:/sbin; {commands}";

    private static async Task RunAsync(ChildProcess holder, string commands) =>
        (await Command.RunAsync("nsenter", [.. Enter(holder), "sh", "-c", Script(commands)])).ShouldSucceed(commands);

    private async Task AddAsync(string name)
    {
        ChildProcess machine = _machines[name] = ChildProcess.Start("nsenter", [.. Enter(_bridge), "unshare", "-n", "sh", "-c", Hold]);
        await machine.Output.WaitForLinesAsync(1);
        await RunAsync(_bridge, $"ip link add {name} type veth peer name eth0 netns {machine.Id}; ip link set {name} master lan up");
        await RunAsync(machine, "ip link set lo up; ip link set eth0 up");
    }
}
