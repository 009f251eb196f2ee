using System.Net;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;

namespace Tenure.Testing;

/// <summary>An API server of one's own, on loopback: the real one, or a stand-in.</summary>
public abstract class ApiServer : IAsyncDisposable
{
    /// <summary>Who may do everything, and who may do what was granted. Each has a token that is called like it.</summary>
    public const string Admin = "admin", Candidate = "candidate";

    private readonly HttpClient _http;

    protected ApiServer()
    {
        _http = new HttpClient(new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = Certificates.Policy() } })
        {
            BaseAddress = new Uri($"https://127.0.0.1:{Port.Number}"),
        };
        KubeConfig = WriteKubeConfig($"token: {Admin}");
    }

    /// <summary>A kubeconfig with which one may do everything.</summary>
    public string KubeConfig { get; }

    public TestCertificates Certificates { get; } = new();

    public TempFolder Folder { get; } = new();

    protected PortLease Port { get; } = PortLease.Take();

    public string Address => $"https://127.0.0.1:{Port.Number}";

    /// <summary>A kubeconfig that says so of the user and, if it is not to be true, of the cluster.</summary>
    public string WriteKubeConfig(string user, string? cluster = null)
    {
        string path = Folder[$"kubeconfig-{Guid.NewGuid():n}"];
        cluster ??= $"server: '{Address}', certificate-authority-data: {Certificates.AuthorityData}";
        File.WriteAllText(path, $$"""
            apiVersion: v1
            kind: Config
            current-context: test
            contexts: [{ name: test, context: { cluster: here, user: me } }]
            clusters: [{ name: here, cluster: { {{cluster}} } }]
            users: [{ name: me, user: { {{user}} } }]

            """);
        return path;
    }

    /// <summary>Lets the candidate do so much with the Leases of the namespace `default`, or with one of them, and nothing else.</summary>
    public abstract Task GrantAsync(string[] verbs, string? lease = null);

    public abstract Task PauseAsync();

    public abstract Task ResumeAsync();

    public abstract Task KillAsync();

    public abstract Task ServeAsync();

    public static string PathOf(string name) => $"apis/coordination.k8s.io/v1/namespaces/default/leases/{name}";

    /// <summary>A Lease as it is, or null.</summary>
    public async Task<JsonObject?> ReadAsync(string name)
    {
        (HttpStatusCode code, JsonObject answer) = await AskAsync(HttpMethod.Get, PathOf(name));
        return code == HttpStatusCode.NotFound ? null : answer;
    }

    /// <summary>Changes a Lease as `kubectl patch --type=merge` does.</summary>
    public async Task<JsonObject> PatchAsync(string name, string patch)
    {
        (HttpStatusCode code, JsonObject answer) = await AskAsync(HttpMethod.Patch, PathOf(name), patch, "application/merge-patch+json");
        code.ShouldBe(HttpStatusCode.OK, answer.ToJsonString());
        return answer;
    }

    /// <summary>Creates a Lease as somebody wrote it by hand.</summary>
    public async Task<JsonObject> CreateAsync(string name, string spec, string annotations = "{}")
    {
        string body = $$"""
            { "apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": { "name": "{{name}}", "annotations": {{annotations}} }, "spec": {{spec}} }
            """;
        (HttpStatusCode code, JsonObject answer) = await AskAsync(HttpMethod.Post, PathOf(name)[..^(name.Length + 1)], body);
        code.ShouldBe(HttpStatusCode.Created, answer.ToJsonString());
        return answer;
    }

    public async Task DeleteAsync(string name) => (await AskAsync(HttpMethod.Delete, PathOf(name))).Code.ShouldBe(HttpStatusCode.OK);

    /// <summary>Asks as somebody who may do everything.</summary>
    public async Task<(HttpStatusCode Code, JsonObject Answer)> AskAsync(
        HttpMethod method,
        string path,
        string? body = null,
        string type = "application/json",
        CancellationToken cancellationToken = default)
    {
        using HttpRequestMessage request = new(method, path);
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", Admin);
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, type);
        using HttpResponseMessage answer = await _http.SendAsync(request, cancellationToken);
        string content = await answer.Content.ReadAsStringAsync(cancellationToken);
        return (answer.StatusCode, content.StartsWith('{') ? (JsonObject)JsonNode.Parse(content)! : new JsonObject { ["text"] = content });
    }

    /// <summary>The events of a watch, as they come.</summary>
    public async IAsyncEnumerable<JsonObject> WatchAsync(string path, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, path);
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", Admin);
        using HttpResponseMessage answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        using StreamReader lines = new(await answer.Content.ReadAsStreamAsync(cancellationToken));
        while (await lines.ReadLineAsync(cancellationToken) is { } line) yield return (JsonObject)JsonNode.Parse(line)!;
    }

    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        _http.Dispose();
        Certificates.Dispose();
        Folder.Dispose();
        Port.Dispose();
        return ValueTask.CompletedTask;
    }
}
