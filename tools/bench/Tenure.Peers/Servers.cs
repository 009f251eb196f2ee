using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using k8s;
using Npgsql;
using StackExchange.Redis;

namespace Tenure.Peers;

/// <summary>
/// PostgreSQL, Redis, etcd, Kubernetes' API server and <c>tenure serve</c>, on free loopback ports and in a temporary
/// folder. They are the programs that the tests use, so this runs on Debian, from the root of the repository.
/// </summary>
internal sealed partial class Servers : IDisposable
{
    private const string PostgresPrograms = "/usr/lib/postgresql/15/bin";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    /// <summary>PostgreSQL and PgBouncer refuse to run as root.</summary>
    private static readonly string[] Unprivileged =
        Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"] : [];

    private readonly string _folder = Directory.CreateTempSubdirectory("tenure-peers-").FullName;
    private readonly string _postgresFolder = Directory.CreateTempSubdirectory("tenure-peers-").FullName;
    private readonly List<Process> _processes = [];

    /// <summary>A temporary folder on the same disk as the servers' data.</summary>
    public string Folder => _folder;

    public async Task<Addresses> StartAsync(CancellationToken cancellationToken)
    {
        string etcdctl = Unpacked("etcdctl-3.5", "etcd");
        string postgres = await StartPostgresAsync(cancellationToken);
        string redis = await StartRedisAsync(cancellationToken);
        string etcd = StartEtcd();
        return new(postgres, redis, etcd, etcdctl, await StartKubernetesAsync(etcd, cancellationToken), Tenure: []);
    }

    /// <summary>Starts <c>tenure serve</c> instead of Kubernetes.</summary>
    public async Task<Addresses> StartAsync(string tenure, CancellationToken cancellationToken) => new(
        await StartPostgresAsync(cancellationToken),
        await StartRedisAsync(cancellationToken),
        StartEtcd(),
        Etcdctl: "",
        KubeConfig: "",
        await StartTenureAsync(tenure, cancellationToken));

    public void Dispose()
    {
        foreach (Process process in _processes)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
        Directory.Delete(_postgresFolder, recursive: true);
    }

    public static int FreePort()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private static string Unpacked(string name, string script) => Installed(
        Path.GetFullPath($"artifacts/{name}/bin/{name}"), $"run tools/servers/get-{script}.sh artifacts");

    private static string Installed(string path, string remedy) =>
        File.Exists(path) ? path : throw new InvalidOperationException($"{path} is missing: {remedy}.");

    private static async Task RetryAsync(Process server, Func<Task> request, CancellationToken cancellationToken)
    {
        long started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                await request();
                return;
            }
            catch (Exception error)
            {
                if (server.HasExited || Stopwatch.GetElapsedTime(started) > StartTimeout)
                    throw new InvalidOperationException($"{server.StartInfo.FileName} did not start: {error.Message}");
                await Task.Delay(TimeSpan.FromMilliseconds(500), cancellationToken);
            }
        }
    }

    /// <summary>Starts a cluster of three members, and returns their addresses for clients.</summary>
    public async Task<string[]> StartTenureAsync(string command, CancellationToken cancellationToken)
    {
        string tenure = Installed(Path.GetFullPath(command), "name the command with --tenure");
        string[] urls = [.. Enumerable.Range(0, 6).Select(_ => $"http://127.0.0.1:{FreePort()}")], clients = urls[..3], peers = urls[3..];
        string cluster = string.Join(',', peers.Select((peer, index) => $"n{index}={peer}"));
        Process[] servers = [.. clients.Select((client, index) => Start(
            tenure, "serve", "--name", $"n{index}", "--data-dir", Path.Combine(_folder, $"n{index}"),
            "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", peers[index], "--initial-advertise-peer-urls", peers[index], "--initial-cluster", cluster))];
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        foreach ((Process server, string client) in servers.Zip(clients))
            await RetryAsync(server, () => http.GetStringAsync($"{client}/health", cancellationToken), cancellationToken);
        return clients;
    }

    /// <summary>Returns the connection string.</summary>
    public Task<string> StartPostgresAsync(CancellationToken cancellationToken) => StartPostgresAsync(300, cancellationToken);

    /// <inheritdoc cref="StartPostgresAsync(CancellationToken)"/>
    public async Task<string> StartPostgresAsync(int maxConnections, CancellationToken cancellationToken)
    {
        string initdb = Installed($"{PostgresPrograms}/initdb", "install the Debian package postgresql-15");
        if (Unprivileged.Length > 0) await Start("chown", "nobody", _postgresFolder).WaitForExitAsync(cancellationToken);
        await Start([.. Unprivileged, initdb, "-D", _postgresFolder, "-A", "trust", "-U", "postgres", "--no-sync"])
            .WaitForExitAsync(cancellationToken);
        int port = FreePort();
        Process server = Start([
            .. Unprivileged, $"{PostgresPrograms}/postgres", "-D", _postgresFolder, "-h", "127.0.0.1", "-p", $"{port}",
            "-k", "", "-N", $"{maxConnections}", "-c", "shared_preload_libraries=pg_stat_statements",
        ]);
        string connectionString = $"Host=127.0.0.1;Port={port};Username=postgres";
        await RetryAsync(server, async () =>
        {
            await using NpgsqlConnection connection = new($"{connectionString};Pooling=false");
            await connection.OpenAsync(cancellationToken);
            await using NpgsqlCommand create = new("CREATE TABLE IF NOT EXISTS writes (election text)", connection);
            await create.ExecuteNonQueryAsync(cancellationToken);
        }, cancellationToken);
        return connectionString;
    }

    private async Task<string> StartRedisAsync(CancellationToken cancellationToken)
    {
        int port = FreePort();
        Process server = Start(
            Unpacked("redis-server", "redis"), "--bind", "127.0.0.1", "--port", $"{port}", "--dir", _folder,
            "--appendonly", "yes");
        string address = $"127.0.0.1:{port}";
        await RetryAsync(
            server, async () => (await ConnectionMultiplexer.ConnectAsync(address)).Dispose(), cancellationToken);
        return address;
    }

    private string StartEtcd()
    {
        string client = $"http://127.0.0.1:{FreePort()}", peer = $"http://127.0.0.1:{FreePort()}";
        Start(
            Unpacked("etcd-3.5", "etcd"), "--data-dir", Path.Combine(_folder, "etcd"),
            "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", $"default={peer}");
        return client;
    }

    /// <summary>Returns the path of a kubeconfig. When this server is ready, so is the etcd below it.</summary>
    private async Task<string> StartKubernetesAsync(string etcd, CancellationToken cancellationToken)
    {
        int port = FreePort();
        string token = RandomNumberGenerator.GetHexString(32);
        (string certificate, string key) = WriteCertificate();
        Process server = Start(
            Unpacked("kube-apiserver", "kubernetes"), "--etcd-servers", etcd, "--secure-port", $"{port}",
            "--bind-address", "127.0.0.1", "--advertise-address", "127.0.0.1", "--endpoint-reconciler-type", "none",
            "--tls-cert-file", certificate, "--tls-private-key-file", key,
            "--token-auth-file", Save("tokens.csv", $"{token},admin,1,system:masters\n"),
            "--authorization-mode", "RBAC", "--service-cluster-ip-range", "10.0.0.0/24",
            "--service-account-issuer", "https://kubernetes.test",
            "--service-account-key-file", key, "--service-account-signing-key-file", key);
        string kubeConfig = Save("kubeconfig", $$"""
            apiVersion: v1
            kind: Config
            current-context: peers
            contexts: [{ name: peers, context: { cluster: peers, user: admin } }]
            users: [{ name: admin, user: { token: "{{token}}" } }]
            clusters:
              - name: peers
                cluster: { server: "https://127.0.0.1:{{port}}", certificate-authority: "{{certificate}}" }
            """);
        using k8s.Kubernetes client = new(KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeConfig));
        await RetryAsync(
            server,
            () => client.ReadNamespaceAsync("default", cancellationToken: cancellationToken),
            cancellationToken);
        return kubeConfig;
    }

    private (string Certificate, string Key) WriteCertificate()
    {
        using RSA key = RSA.Create(2048);
        CertificateRequest request = new("CN=peers", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddHours(-1), now.AddDays(7));
        return (Save("api.crt", certificate.ExportCertificatePem()), Save("api.key", key.ExportRSAPrivateKeyPem()));
    }

    private string Save(string name, string text)
    {
        string path = Path.Combine(_folder, name);
        File.WriteAllText(path, text);
        return path;
    }

    /// <summary>Starts a program, and discards its log.</summary>
    private Process Start(params string[] command)
    {
        Process process = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Path.GetTempPath(),
        })!;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        _processes.Add(process);
        return process;
    }
}
