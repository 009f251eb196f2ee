namespace Tenure.EndToEnd.Tests.Compatibility;

/// <summary>A server of one member, with any start line, in a folder of its own.</summary>
/// <param name="kind">One of <see cref="Kinds"/>.</param>
internal sealed class SingleServer(string kind) : IAsyncDisposable
{
    public const string Tenure = "tenure", Etcd34 = "etcd 3.4", Etcd35 = "etcd 3.5";

    private readonly PortLease[] _ports = [PortLease.Take(), PortLease.Take(), PortLease.Take()];
    private ChildProcess? _process;

    public static TheoryData<string> Kinds => TestRun.IsLong ? [Tenure, Etcd34, Etcd35] : [Tenure];

    public TempFolder Folder { get; } = new();

    public ChildProcess Process => _process!;

    public void Write(string name, string text) => File.WriteAllText(Folder[name], Fill(text));

    /// <summary>Replaces the well-known ports by those of this server, and FOLDER by its folder.</summary>
    public string Fill(string text) => System.Text.RegularExpressions.Regex.Replace(text, @":(2379|2380|2381)\b|\bFOLDER\b", found =>
        found.Groups[1].Success ? $":{_ports[int.Parse(found.Groups[1].Value, provider: null) - 2379].Number}" : Folder.FullName);

    /// <summary>Starts the server, or starts it again, with variables and flags as a shell would read them.</summary>
    public async Task StartAsync(string flags, string variables = "")
    {
        if (_process is not null) await _process.DisposeAsync();
        string program = kind switch
        {
            Etcd34 => RealEtcdCluster.ProgramOf(EtcdRelease.Installed),
            Etcd35 => RealEtcdCluster.ProgramOf(EtcdRelease.Unpacked),
            _ => $"{TenureCommand.Program} '{TenureCommand.File}' serve",
        };
        _process = ChildProcess.Start(
            "sh",
            ["-c", Fill($"exec env {variables} {program} {flags}").ReplaceLineEndings(" ")],
            workingDirectory: Folder.FullName);
    }

    /// <summary>Starts it with TLS on both ports, and with the files client.pem, client.key, peer.pem and peer.key.</summary>
    public Task StartWithTlsAsync(string more = "") => StartAsync($"""
        --data-dir data --listen-client-urls https://127.0.0.1:2379 --advertise-client-urls https://127.0.0.1:2379
        --listen-peer-urls https://127.0.0.1:2380 --initial-advertise-peer-urls https://127.0.0.1:2380 --initial-cluster default=https://127.0.0.1:2380
        --cert-file client.pem --key-file client.key --peer-cert-file peer.pem --peer-key-file peer.key {more}
        """);

    /// <summary>Runs a line of the shell in the server's folder.</summary>
    public Task<CommandOutput> ShellAsync(string line) => Command.RunAsync("sh", ["-c", Fill(line)], workingDirectory: Folder.FullName);

    public async Task<bool> AnswersAsync(string curlArguments) =>
        (await ShellAsync($"curl -sf --noproxy '*' -m 30 {curlArguments}")).ExitCode == 0;

    public Task UntilAnswersAsync(string curlArguments) => Eventually.IsTrueAsync($"{kind} answers {curlArguments}", async _ =>
    {
        Process.HasExited.ShouldBeFalse($"{kind} has ended:\n{string.Join('\n', Process.Errors.Lines.TakeLast(3))}");
        return await AnswersAsync(curlArguments);
    });

    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        foreach (PortLease port in _ports) port.Dispose();
        Folder.Dispose();
    }
}
