namespace Tenure.EndToEnd.Tests.Security;

/// <summary>Members of <c>tenure serve</c> with certificates of an authority that the test has made.</summary>
internal sealed class SecureCluster : IAsyncDisposable
{
    private readonly List<PortLease> _ports = [];
    private readonly List<ChildProcess> _members = [];
    private readonly string[] _more;

    private SecureCluster(string[] more)
    {
        _more = more;
        Write("ca.pem", Authority.Pem);
        Write("revoked.pem", Authority.Revoke(Renew("nobody")));
        Renew("server");
    }

    public TempFolder Folder { get; } = new();

    public TestAuthority Authority { get; } = new("authority");

    public IReadOnlyList<ChildProcess> Members => _members;

    public string ClientUrl(int member) => $"https://127.0.0.1:{_ports[2 * member].Number}";

    public string Endpoints => string.Join(',', Enumerable.Range(0, _members.Count).Select(ClientUrl));

    /// <summary>The variables with which etcd's client and ours trust the members.</summary>
    public Dictionary<string, string> Variables =>
        new() { ["ETCDCTL_API"] = "3", ["ETCDCTL_ENDPOINTS"] = Endpoints, ["ETCDCTL_CACERT"] = Folder["ca.pem"] };

    /// <summary>The flags with which a member shows its certificate, and trusts the others.</summary>
    public string[] TlsFlags =>
    [
        "--cert-file", Folder["server.pem"], "--key-file", Folder["server.key"],
        "--peer-cert-file", Folder["server.pem"], "--peer-key-file", Folder["server.key"], "--peer-trusted-ca-file", Folder["ca.pem"],
    ];

    /// <param name="more">More flags for each member. FOLDER stands for the folder with the files.</param>
    public static async Task<SecureCluster> StartAsync(int members = 1, params string[] more)
    {
        SecureCluster cluster = new(more);
        for (int i = 0; i < 2 * members; i++) cluster._ports.Add(PortLease.Take());
        for (int i = 0; i < members; i++) cluster._members.Add(cluster.Start(i, members));
        // A member says so when its port is open, and responds when somebody leads.
        foreach (ChildProcess member in cluster._members) await member.Output.WaitForLinesAsync(1);
        CommandOutput first = await cluster.EtcdctlAsync("get", "a", "--command-timeout", "60s");
        first.ShouldSucceed($"{cluster._members[0].Errors}");
        return cluster;
    }

    /// <summary>Kills a member, and starts it again with the same flags.</summary>
    public async Task RestartAsync(int member)
    {
        await _members[member].DisposeAsync();
        _members[member] = Start(member, _members.Count);
    }

    public void Write(string name, string text) => File.WriteAllText(Folder[name], text);

    /// <summary>Writes a new certificate of the authority, and its key.</summary>
    public string Renew(string name)
    {
        (string certificate, string key) = Authority.Issue(name);
        Write($"{name}.key", key);
        Write($"{name}.pem", certificate);
        return certificate;
    }

    /// <summary>Debian's etcdctl, which knows the authority and, if it is named, a certificate of its own.</summary>
    public Task<CommandOutput> EtcdctlAsync(params string[] arguments) =>
        EtcdctlAsAsync(_more.Contains("--trusted-ca-file") ? "server" : null, arguments);

    public Task<CommandOutput> EtcdctlAsAsync(string? own, params string[] arguments)
    {
        Dictionary<string, string> variables = Variables;
        if (own is not null) (variables["ETCDCTL_CERT"], variables["ETCDCTL_KEY"]) = (Folder[$"{own}.pem"], Folder[$"{own}.key"]);
        return Command.RunAsync(
            Installed.Program("etcdctl", "etcd-client"),
            [.. Testing.Elections.Etcdctl.LongTimeouts, .. arguments],
            environment: variables);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess member in _members) await member.DisposeAsync();
        foreach (PortLease port in _ports) port.Dispose();
        Authority.Dispose();
        Folder.Dispose();
    }

    private ChildProcess Start(int member, int all) => TenureCommand.Start([
        "serve", "--name", $"n{member}", "--data-dir", Folder[$"n{member}"],
        "--listen-client-urls", ClientUrl(member), "--listen-peer-urls", PeerUrl(member), .. TlsFlags,
        "--initial-cluster", string.Join(',', Enumerable.Range(0, all).Select(each => $"n{each}={PeerUrl(each)}")),
        .. _more.Select(word => word.Replace("FOLDER", Folder.FullName, StringComparison.Ordinal))]);

    private string PeerUrl(int member) => $"https://127.0.0.1:{_ports[(2 * member) + 1].Number}";
}
