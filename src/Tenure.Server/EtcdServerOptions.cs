using System.Net;
using Tenure.Node;
using Tenure.Node.Peers;
using Tenure.Node.Tls;
using Tenure.Server.Access;
using Tenure.Server.Connections;
using Tenure.Server.Maintenance;

namespace Tenure.Server;

/// <summary>The addresses and limits of the server for clients.</summary>
internal sealed record EtcdServerOptions
{
    public const int DefaultMaxConnections = 100_000;

    /// <summary>
    /// The addresses to listen on without TLS. With port 0 the system chooses the port, and <see cref="Grpc.GrpcHost.Endpoints"/>
    /// contains it.
    /// </summary>
    public required IReadOnlyList<EndPoint> Listen { get; init; }

    /// <summary>The addresses for clients with TLS. An address in both lists serves both kinds of clients.</summary>
    public IReadOnlyList<EndPoint> ListenWithTls { get; init; } = [];

    /// <summary>More addresses, where the server responds only pages about health and metrics.</summary>
    public IReadOnlyList<IPEndPoint> ListenForPages { get; init; } = [];

    /// <inheritdoc cref="ListenForPages"/>
    public IReadOnlyList<IPEndPoint> ListenForPagesWithTls { get; init; } = [];

    /// <summary>The certificates for all addresses with TLS.</summary>
    public TlsPort? Tls { get; init; }

    /// <summary>Returns the certificates of all ports, for the metrics.</summary>
    public Func<IEnumerable<CertificateInUse>> Certificates { get; init; } = () => [];

    /// <summary>How this member queries the others at their client URLs, for the dashboard.</summary>
    public PeerStreams OtherMembers { get; init; } = PeerStreams.Plain;

    /// <summary>The most open calls on one connection. Further calls wait at the client.</summary>
    public int MaxCallsPerConnection { get; init; } = 10_000;

    /// <summary>The most connections of clients. Further ones are closed at once.</summary>
    public int MaxConnections { get; init; } = DefaultMaxConnections;

    /// <summary>The most memory for connections, open calls and watches.</summary>
    public long MaxCallBytes { get; init; } = MemoryBudget.OfProcess.ConnectionBytes;

    /// <summary>The most memory for unread responses and unfinished requests.</summary>
    public long MaxWaitingBytes { get; init; } = MemoryBudget.OfProcess.MessageBytes;

    /// <summary>The store's share of the memory. It limits the old roots that slow clients keep.</summary>
    public long StoreBytes { get; init; } = MemoryBudget.OfProcess.StoreBytes;

    /// <summary>Null if the server never probes its clients.</summary>
    public ClientKeepAlive? KeepAlive { get; init; } = ClientKeepAlive.Default;

    /// <summary>The longest election timeout of the cluster. No lease is shorter than one and a half times this value.</summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How often a quiet watch gets a progress report, if it requested them. The default is etcd's ten minutes.
    /// </summary>
    public TimeSpan WatchProgressInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How users get their tokens. The default is etcd's simple tokens.</summary>
    public LoginTokens? Tokens { get; init; }

    /// <summary>Whether the common name in a client's certificate is its user. Only for servers that check certificates.</summary>
    public bool CertificatesNameUsers { get; init; }

    /// <summary>
    /// How much data this member may have before the cluster accepts no more keys: null for the default, or
    /// <see cref="SpaceQuota.None"/>.
    /// </summary>
    public long? QuotaBytes { get; init; }

    /// <summary>Whether the history is compacted before it fills the quota.</summary>
    public bool CompactsBySize { get; init; }

    /// <summary>Which history the cluster forgets by itself; null for none.</summary>
    public CompactionPolicy? Compaction { get; init; }

    public ServerLimits Limits { get; init; } = new();

    /// <summary>How long a stop waits for open calls.</summary>
    public TimeSpan StopGrace { get; init; } = TimeSpan.FromSeconds(2);
}
