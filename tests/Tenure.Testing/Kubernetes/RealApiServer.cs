using System.Net;
using System.Security.Cryptography;

namespace Tenure.Testing;

/// <summary>
/// kube-apiserver, which stores its objects in `tenure serve`. Both listen on loopback only. Debian's etcd 3.4.23 cannot
/// take that place: it reports no progress of watches, so Kubernetes 1.34 refuses a watch without a version.
/// </summary>
public sealed class RealApiServer : ApiServer
{
    private readonly string _program;
    private readonly string? _etcd;
    private readonly PortLease _storagePort = PortLease.Take(), _peerPort = PortLease.Take();
    private readonly TempFolder _data = new(inMemory: true);
    private string _directory = "storage";
    private ChildProcess? _storage;
    private ChildProcess? _server;

    private RealApiServer(string program, string? etcd)
    {
        (_program, _etcd) = (program, etcd);
        using RSA key = RSA.Create(2048);
        Write("accounts.key", key.ExportRSAPrivateKeyPem());
        Write("tokens.csv", $"{Admin},{Admin},1,system:masters\n{Candidate},{Candidate},2\n");
        Write("ca.crt", Certificates.RootPem);
        Write("server.crt", Certificates.Server.ExportCertificatePem());
        Write("server.key", TestCertificates.KeyPem(Certificates.Server));
    }

    private string Storage => $"http://127.0.0.1:{_storagePort.Number}";

    private string Peer => $"http://127.0.0.1:{_peerPort.Number}";

    private string[] Member => ["--name", "n", "--initial-cluster", $"n={Peer}", "--data-dir", _data[_directory]];

    /// <summary>Starts one that serves.</summary>
    public static Task<ApiServer> StartAsync() => StartOnAsync(etcd: null);

    /// <summary>Starts one that stores its objects at these endpoints instead, if there are any.</summary>
    public static async Task<ApiServer> StartOnAsync(string? etcd)
    {
        RealApiServer server = new(Program("kube-apiserver"), etcd);
        await server.ServeAsync();
        return server;
    }

    /// <summary>A program of Kubernetes. Where it is missing, the test is skipped, and fails in CI.</summary>
    public static string Program(string name) => Installed.Unpacked(name, "get-kubernetes.sh");

    public override async Task ServeAsync()
    {
        if (_etcd is null)
            _storage = TenureCommand.Start(["serve", .. Member, "--listen-client-urls", Storage, "--listen-peer-urls", Peer]);
        _server = ChildProcess.Start(_program,
            ["--etcd-servers", _etcd ?? Storage, "--bind-address", "127.0.0.1", "--secure-port", $"{Port.Number}",
             "--endpoint-reconciler-type", "none",
            "--tls-cert-file", Folder["server.crt"], "--tls-private-key-file", Folder["server.key"], "--client-ca-file", Folder["ca.crt"],
            "--token-auth-file", Folder["tokens.csv"], "--authorization-mode", "RBAC", "--service-cluster-ip-range", "10.0.0.0/24",
            "--service-account-issuer", "https://kubernetes.test", "--service-account-key-file", Folder["accounts.key"],
            "--service-account-signing-key-file", Folder["accounts.key"]],
            new Dictionary<string, string> { ["GOGC"] = "400" }); // Fewer collections make its start cheaper.
        await Eventually.IsTrueAsync("kube-apiserver serves", async cancellationToken =>
        {
            _server.HasExited.ShouldBeFalse(_server.Errors.ToString());
            return (await AskAsync(HttpMethod.Get, "readyz", cancellationToken: cancellationToken)).Code == HttpStatusCode.OK
                && (await AskAsync(HttpMethod.Get, "api/v1/namespaces/default", cancellationToken: cancellationToken)).Code
                    == HttpStatusCode.OK;
        });
    }

    public async Task BackUpAsync() => (await TenureCommand.RunAsync("backup", Storage, _data["backup"])).ExitCode.ShouldBe(0);

    /// <summary>Goes back to the backup, with raised revisions.</summary>
    public async Task RestoreAsync()
    {
        await KillAsync();
        _directory = "restored";
        (await TenureCommand.RunAsync(["restore", _data["backup"], .. Member, "--initial-advertise-peer-urls", Peer])).ExitCode.ShouldBe(0);
        await ServeAsync();
    }

    public override async Task GrantAsync(string[] verbs, string? lease = null)
    {
        const string Rules = "apis/rbac.authorization.k8s.io/v1/namespaces/default";
        string role = $"candidate-{Guid.NewGuid():n}", quoted = string.Join(", ", verbs.Select(verb => $"\"{verb}\""));
        string named = lease is null ? "" : $"\"{lease}\"";
        await CreateAsync($"{Rules}/roles", $$"""
            { "metadata": { "name": "{{role}}" },
              "rules": [{ "apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "resourceNames": [{{named}}], "verbs": [{{quoted}}] }] }
            """);
        await CreateAsync($"{Rules}/rolebindings", $$"""
            { "metadata": { "name": "{{role}}" },
              "roleRef": { "apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "{{role}}" },
              "subjects": [{ "apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": "{{Candidate}}" }] }
            """);
        foreach (string verb in verbs)
            await Eventually.IsTrueAsync($"{verb} is granted", cancellationToken => MayAsync(verb, lease, cancellationToken));
    }

    public override Task PauseAsync() => SendAsync(Signal.Stop);

    public override Task ResumeAsync() => SendAsync(Signal.Continue);

    public override async Task KillAsync()
    {
        await SendAsync(Signal.Kill);
        foreach (ChildProcess? process in (ChildProcess?[])[_server, _storage])
        {
            if (process is not null) await process.DisposeAsync();
        }

        (_server, _storage) = (null, null);
    }

    public override async ValueTask DisposeAsync()
    {
        await KillAsync();
        _storagePort.Dispose();
        _peerPort.Dispose();
        _data.Dispose();
        await base.DisposeAsync();
    }

    private Task SendAsync(Signal signal)
    {
        _server?.Send(signal);
        _storage?.Send(signal);
        return Task.CompletedTask;
    }

    private async Task CreateAsync(string path, string body)
    {
        (HttpStatusCode code, System.Text.Json.Nodes.JsonObject answer) = await AskAsync(HttpMethod.Post, path, body);
        code.ShouldBe(HttpStatusCode.Created, answer.ToJsonString());
    }

    /// <summary>The server learns of new rules by a watch of its own, a moment after they were written.</summary>
    private async Task<bool> MayAsync(string verb, string? lease, CancellationToken cancellationToken)
    {
        (_, System.Text.Json.Nodes.JsonObject answer) =
            await AskAsync(HttpMethod.Post, "apis/authorization.k8s.io/v1/subjectaccessreviews", $$"""
            { "kind": "SubjectAccessReview", "apiVersion": "authorization.k8s.io/v1", "spec": { "user": "{{Candidate}}", "resourceAttributes":
              { "namespace": "default", "verb": "{{verb}}", "group": "coordination.k8s.io", "resource": "leases", "name": "{{lease}}" } } }
            """, cancellationToken: cancellationToken);
        return (bool?)answer["status"]?["allowed"] == true;
    }

    private void Write(string name, string text) => File.WriteAllText(Folder[name], text);
}
