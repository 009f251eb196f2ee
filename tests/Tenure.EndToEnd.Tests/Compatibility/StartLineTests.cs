namespace Tenure.EndToEnd.Tests.Compatibility;

/// <summary>
/// The ways in which common tools start etcd, with this machine's addresses. In the long run, etcd runs each line too,
/// which shows that the line is a real one.
/// </summary>
[Trait("Category", "All")]
public sealed class StartLineTests
{
    private const string Plain = "http://127.0.0.1:2379/health";

    private const string Clients = "--listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379";

    private const string NoPeers = "--listen-peer-urls http://127.0.0.1:0";

    private const string Configuration = """
        name: 'pg1'
        data-dir: FOLDER/data
        wal-dir:
        quota-backend-bytes: 0
        listen-peer-urls: http://127.0.0.1:2380
        listen-client-urls: https://127.0.0.1:2379,https://localhost:2381
        initial-advertise-peer-urls: http://127.0.0.1:2380
        advertise-client-urls: https://127.0.0.1:2379
        initial-cluster: pg1=http://127.0.0.1:2380
        initial-cluster-state: new
        proxy: 'off'
        client-transport-security:
          cert-file: own.pem
          key-file: own.key
          client-cert-auth: yes
          trusted-ca-file: ca.pem
        peer-transport-security:
          cert-file:
          auto-tls: false
        log-outputs: [stderr]
        force-new-cluster: false
        auto-compaction-retention: "1"
        """;

    private const string WithCertificate = "--cacert ca.pem --cert own.pem --key own.key https://127.0.0.1:2379/health";

    /// <summary>Variables, flags, and the requests that must succeed, as arguments of curl.</summary>
    private static readonly Dictionary<string, (string Variables, string Flags, string[] Requests)> Lines = new()
    {
        ["envtest"] = ("", """
            --advertise-client-urls=http://127.0.0.1:2379 --data-dir=FOLDER --listen-client-urls=http://127.0.0.1:2379
            --listen-peer-urls=http://localhost:0 --unsafe-no-fsync=true
            """, [Plain]),
        ["integration tests of Kubernetes"] = ("", $"""
            --data-dir FOLDER --listen-client-urls unix://FOLDER/etcd.sock --advertise-client-urls http://127.0.0.111:0 {NoPeers}
            -log-level warn --quota-backend-bytes 8589934592 -log-level error --experimental-watch-progress-notify-interval 1s
            """, ["--unix-socket etcd.sock http://localhost/health"]),
        ["Milvus"] = ("ETCD_AUTO_COMPACTION_MODE=revision ETCD_AUTO_COMPACTION_RETENTION=1000 "
            + "ETCD_QUOTA_BACKEND_BYTES=4294967296 ETCD_SNAPSHOT_COUNT=50000",
            $"-advertise-client-urls=http://etcd:2379 -listen-client-urls http://127.0.0.1:2379 --data-dir data {NoPeers}", [Plain]),
        ["kubeadm"] = ("", """
            --name=control --data-dir=data --advertise-client-urls=https://127.0.0.1:2379 --listen-client-urls=https://127.0.0.1:2379
            --cert-file=own.pem --key-file=own.key --trusted-ca-file=ca.pem --client-cert-auth=true --listen-metrics-urls=http://127.0.0.1:2381
            --listen-peer-urls=https://127.0.0.1:2380 --initial-advertise-peer-urls=https://127.0.0.1:2380 --initial-cluster=control=https://127.0.0.1:2380
            --peer-cert-file=own.pem --peer-key-file=own.key --peer-trusted-ca-file=ca.pem --peer-client-cert-auth=true --snapshot-count=10000
            --experimental-initial-corrupt-check=true --experimental-watch-progress-notify-interval=5s
            """, [WithCertificate, "'http://127.0.0.1:2381/health?exclude=NOSPACE&serializable=true'"]),
        ["Bitnami's chart"] = ("""
            ETCD_NAME=etcd-0 ETCD_DATA_DIR=data ETCD_LOG_LEVEL=INFO ETCD_ON_K8S=yes ETCD_START_FROM_SNAPSHOT=no ETCD_DISASTER_RECOVERY=no
            ETCD_AUTH_TOKEN=jwt,priv-key=jwt.key,sign-method=RS256,ttl=10m ETCD_CLUSTER_DOMAIN=etcd-headless ETCD_AUTO_TLS=false ETCD_CERT_FILE=
            ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379 ETCD_ADVERTISE_CLIENT_URLS=http://etcd-0.etcd-headless:2379,http://etcd:2379
            ETCD_LISTEN_PEER_URLS=http://127.0.0.1:2380 ETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.1:2380 ETCD_INITIAL_CLUSTER=etcd-0=http://127.0.0.1:2380
            ETCD_INITIAL_CLUSTER_TOKEN=etcd-cluster-k8s ETCD_INITIAL_CLUSTER_STATE=new ETCD_AUTO_COMPACTION_MODE= ETCD_PORT=tcp://127.0.0.1:2379
            """, "", [Plain]),
        ["Patroni, with variables"] = ("""
            ETCD_NAME=pg1 ETCD_DATA_DIR=data ETCD_ENABLE_V2=true ETCD_HEARTBEAT_INTERVAL=200 ETCD_LISTEN_PEER_URLS=http://127.0.0.1:2380,http://127.0.0.1:2381
            ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379 ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2379
            ETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.1:2380 ETCD_INITIAL_CLUSTER=pg1=http://127.0.0.1:2380,
            """, "", [Plain]),
        ["Patroni, with a file"] = ("", "--config-file etcd.yaml", [WithCertificate]),
        ["Vault, with large values"] =
            ("", $"{Clients} {NoPeers} --max-request-bytes 104857600 --max-txn-ops 1024 --election-timeout 5000", [Plain]),
        ["a template with empty values"] = ("", $"""
            {Clients} {NoPeers} --auto-compaction-mode= --auto-compaction-retention '' --log-level= --listen-metrics-urls= --cert-file= --key-file ''
            --auth-token= --initial-cluster-token '' --wal-dir= --config-file= --client-cert-auth=false -heartbeat-interval=150
            """, [Plain]),
        ["a separate port for HTTP"] = ("", $"{Clients} {NoPeers} --listen-client-http-urls http://127.0.0.1:2381 --log-level INFO",
            ["http://127.0.0.1:2381/health", """-d '{"key":"YQ=="}' http://127.0.0.1:2381/v3/kv/range"""]),
    };

    public static TheoryData<string, string> Cases
    {
        get
        {
            TheoryData<string, string> cases = [];
            foreach (string tool in Lines.Keys)
            {
                cases.Add(tool, SingleServer.Tenure);
                if (TestRun.IsLong) cases.Add(tool, SingleServer.Etcd35);
            }

            return cases;
        }
    }

    [SkippableTheory]
    [MemberData(nameof(Cases))]
    public async Task The_server_starts_and_starts_again_after_a_crash(string tool, string kind)
    {
        await using SingleServer server = new(kind);
        Holder authority = new("authority"), own = new("own");
        server.Write("ca.pem", authority.Root());
        server.Write("own.pem", authority.Issue(own));
        server.Write("own.key", own.KeyPem);
        server.Write("etcd.yaml", Configuration);
        (string variables, string flags, string[] requests) = Lines[tool];
        if (variables.Contains("jwt.key", StringComparison.Ordinal))
            server.Write(
                "jwt.key",
                new Holder("jwt", System.Security.Cryptography.RSA.Create(2048)).KeyPem
                    .Replace("PRIVATE", "RSA PRIVATE", StringComparison.Ordinal));

        for (int starts = kind == SingleServer.Tenure ? 2 : 1; starts > 0; starts--)
        {
            await server.StartAsync(flags, variables);
            foreach (string request in requests) await server.UntilAnswersAsync(request);
        }
    }
}
