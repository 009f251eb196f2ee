using System.Net;
using System.Text.Json;

namespace Tenure.Testing;

/// <summary>Debian's Consul: one agent that is a server, on ports and a folder of its own, on loopback only.</summary>
public sealed class ConsulServer : IAsyncDisposable
{
    public const string Node = "tenure-test";

    /// <summary>It may do everything where access is controlled.</summary>
    public const string Management = "7e6e7572-6500-4000-8000-000000000001";

    /// <summary>Refuses whatever no token allows.</summary>
    public const string AccessControl =
        $$"""acl { enabled = true, default_policy = "deny", tokens { master = "{{Management}}", agent = "{{Management}}" } }""";

    private readonly PortLease _http = PortLease.Take();
    private readonly PortLease _server = PortLease.Take();
    private readonly PortLease _gossip = PortLease.Take();
    private readonly TempFolder _folder = new(inMemory: true);
    private readonly HttpClient _client = new();
    private readonly string[] _settings;
    private readonly ConsulServer? _servers;
    private readonly string _name;
    private ChildProcess? _agent;

    private ConsulServer(string[] settings, string name = Node, ConsulServer? servers = null) =>
        (_settings, _name, _servers) = (settings, name, servers);

    public int Port => _http.Number;

    public string Address => $"http://127.0.0.1:{Port}";

    /// <summary>The setting with which another agent joins this one.</summary>
    private string Join => $"retry_join = [\"127.0.0.1:{_gossip.Number}\"], retry_interval = \"1s\"";

    /// <summary>What it logged.</summary>
    private OutputLog Log => _agent!.Output;

    private static string Program => Installed.Unpacked("consul", "get-consul.sh");

    /// <summary>Starts a server that serves, or skips the test where there is no Consul.</summary>
    /// <param name="settings">Further ones, each in HCL.</param>
    public static async Task<ConsulServer> StartAsync(params string[] settings)
    {
        ConsulServer server = Prepare(settings);
        await server.ServeAsync();
        return server;
    }

    /// <summary>Starts three servers that serve, with Consul's default timeouts of Raft.</summary>
    public static async Task<ConsulServer[]> StartThreeAsync()
    {
        string[] settings = ["bootstrap_expect = 3", "performance { raft_multiplier = 5 }"];
        ConsulServer first = Prepare(settings);
        ConsulServer[] servers = [first, new([.. settings, first.Join], Node + "-2"), new([.. settings, first.Join], Node + "-3")];
        await Task.WhenAll(servers.Select(server => server.ServeAsync()));
        return servers;
    }

    /// <summary>A server that has not been started yet.</summary>
    public static ConsulServer Prepare(params string[] settings)
    {
        _ = Program;
        return new ConsulServer(settings);
    }

    /// <summary>Starts an agent that is no server, and passes everything on to this one.</summary>
    public async Task<ConsulServer> StartClientAsync()
    {
        ConsulServer client = new([], Node + "-client", servers: this);
        await client.ServeAsync();
        return client;
    }

    /// <summary>Starts it on the data that it has, and returns when it serves.</summary>
    public async Task ServeAsync()
    {
        Start();
        await Eventually.IsTrueAsync("Consul serves", IsServingAsync);
    }

    /// <summary>Starts it on the data that it has.</summary>
    public void Start()
    {
        string[] settings =
        [
            $"ports {{ http = {_http.Number}, server = {_server.Number}, serf_lan = {_gossip.Number}, serf_wan = -1, "
            + $"dns = -1, grpc = -1 }}",
            // Consul's own minimum is ten seconds, and its elections take as many.
            "session_ttl_min = \"1s\"",
            _servers is null ? "bootstrap_expect = 1" : _servers.Join,
            "performance { raft_multiplier = 1 }",
            "disable_update_check = true",
            .. _settings,
        ];
        _agent = ChildProcess.Start(Program,
        [
            "agent", $"-server={(_servers is null ? "true" : "false")}", $"-node={_name}",
            $"-data-dir={_folder["data"]}", "-bind=127.0.0.1", "-client=127.0.0.1",
            "-log-level=debug", .. settings.SelectMany(setting => new[] { "-hcl", setting }),
        ]);
    }

    /// <summary>Kills it, as a crash of the machine does, but for what the kernel has to write.</summary>
    public Task KillAsync() => _agent!.DisposeAsync().AsTask();

    /// <summary>Kills it, and takes its data away.</summary>
    public async Task ForgetAsync()
    {
        await KillAsync();
        Directory.Delete(_folder["data"], recursive: true);
    }

    /// <summary>Carries out a command of Consul's own, such as to save a snapshot.</summary>
    public async Task CommandAsync(params string[] command)
    {
        CommandOutput output = await Command.RunAsync(Program, [.. command[..^1], $"-http-addr={Address}", command[^1]]);
        output.ExitCode.ShouldBe(0, output.ErrorText);
    }

    /// <summary>
    /// How many requests it logged that it has responded, of those that contain the text. The log may be behind the
    /// responses.
    /// </summary>
    public int CountRequests(string text) => Log.Lines.Count(
        line => line.Contains("Request finished", StringComparison.Ordinal) && line.Contains(text, StringComparison.Ordinal));

    public async Task<bool> LeadsAsync() => (await AskAsync(HttpMethod.Get, "/v1/status/leader")).Contains(
        $":{_server.Number}", StringComparison.Ordinal);

    public void Send(Signal signal) => _agent!.Send(signal);

    /// <summary>Asks it something as the operator, and returns the response.</summary>
    public async Task<string> AskAsync(HttpMethod method, string path, string body = "")
    {
        (HttpStatusCode status, string answer) = await SendAsync(method, path, body, CancellationToken.None);
        status.ShouldBeOneOf(HttpStatusCode.OK, HttpStatusCode.NotFound);
        return answer;
    }

    /// <summary>Asks it something as the operator, and returns one of the response's fields; of a list, the first one's.</summary>
    public async Task<string> AskAsync(HttpMethod method, string path, string body, string field)
    {
        JsonElement answer = JsonElement.Parse(await AskAsync(method, path, body));
        JsonElement first = answer.ValueKind == JsonValueKind.Array ? answer[0] : answer;
        return first.TryGetProperty(field, out JsonElement value) ? value.ToString() : "";
    }

    public async ValueTask DisposeAsync()
    {
        if (_agent is not null) await _agent.DisposeAsync();
        _client.Dispose();
        _folder.Dispose();
        _http.Dispose();
        _server.Dispose();
        _gossip.Dispose();
    }

    /// <summary>With a leader, and with its own node in the catalog: before that it has no sessions.</summary>
    private async Task<bool> IsServingAsync(CancellationToken cancellationToken)
    {
        _agent!.HasExited.ShouldBeFalse($"{Log}\n{_agent.Errors}");
        (HttpStatusCode status, string node) =
            await SendAsync(HttpMethod.Get, $"/v1/catalog/node/{_name}?consistent", "", cancellationToken);
        return status == HttpStatusCode.OK && node.Contains(_name, StringComparison.Ordinal);
    }

    private async Task<(HttpStatusCode Status, string Answer)> SendAsync(
        HttpMethod method, string path, string body, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(method, Address + path) { Content = new StringContent(body) };
        request.Headers.Add("X-Consul-Token", _settings.Contains(AccessControl) ? Management : "");
        request.Headers.ConnectionClose = true;
        using HttpResponseMessage response = await _client.SendAsync(request, cancellationToken);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(cancellationToken));
    }
}
