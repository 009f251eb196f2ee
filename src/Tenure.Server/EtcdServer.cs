using System.Collections.Frozen;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Tenure.Node;
using Tenure.Server.Access;
using Tenure.Server.Dashboard;
using Tenure.Server.Grpc;
using Tenure.Server.Http;
using Tenure.Server.Mapping;
using Tenure.Server.Metrics;
using Tenure.Server.Responses;
using Tenure.Server.Maintenance;
using Tenure.Server.Services;
using Tenure.Server.Watches;

namespace Tenure.Server;

/// <summary>
/// Serves one member of the cluster to clients that use etcd's API. The caller owns the node: stop the server first,
/// and then the node.
/// </summary>
internal sealed class EtcdServer : IAsyncDisposable
{
    /// <summary>The most connections at the addresses for pages. They count apart, so that clients cannot keep a probe out.</summary>
    private const int MaxProbes = 100;

    private readonly ClusterNode _node;
    private readonly GrpcTraffic _traffic;
    private readonly WatchCounts _watches = new();
    private readonly GrpcHost _host;
    private readonly GrpcHost? _pages;
    private readonly LeaderPresence _leader;
    private readonly CallGate _gate;
    private readonly DashboardPages _dashboard;
    private readonly PeerPings _pings;
    private readonly SpaceQuota _quota;
    private readonly SpaceWatch _space;
    private readonly AutoCompaction? _compaction;

    private EtcdServer(ClusterNode node, EtcdServerOptions options, TimeProvider time, ILoggerFactory loggers)
    {
        _node = node;
        _traffic = new GrpcTraffic(options.Limits.MessageLength);
        _leader = new LeaderPresence(node, options.ElectionTimeoutMax, time);
        _gate = new CallGate(node, time);
        _pings = new PeerPings(node, time);
        ILogger logger = loggers.CreateLogger<EtcdServer>();
        SizeCompaction? bySize = options.CompactsBySize ? new SizeCompaction(node, logger) : null;
        _quota = new SpaceQuota(node, options.QuotaBytes, bySize, logger);
        if (options.QuotaBytes > _quota.Budget) logger.QuotaAboveBudget(options.QuotaBytes.Value, _quota.Budget, _quota.Limit);
        _dashboard = new DashboardPages(node, _quota, options.OtherMembers, time);
        _space = new SpaceWatch(node, _quota, bySize, time, logger);
        _compaction = options.Compaction is { } policy ? new AutoCompaction(node, policy, time, logger) : null;
        _host = new GrpcHost(options, time, loggers, _traffic, () => node.Root);
        EtcdServerOptions pages = options with
        {
            Listen = options.ListenForPages,
            ListenWithTls = options.ListenForPagesWithTls,
            MaxConnections = MaxProbes,
        };
        if (pages.Listen.Count + pages.ListenWithTls.Count > 0) _pages = new GrpcHost(pages, time, loggers);
    }

    /// <summary>The addresses where clients are served, with the actual ports.</summary>
    public IReadOnlyList<IPEndPoint> Endpoints => _host.Endpoints;

    /// <exception cref="ListenException">The server cannot listen on an address. The message says which, and why.</exception>
    public static async Task<EtcdServer> StartAsync(
        ClusterNode node, EtcdServerOptions options, TimeProvider time, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        EtcdServer server = new(node, options, time, loggers);
        try
        {
            LoginTokens tokens = options.Tokens ?? new SimpleTokens(time, LoginTokens.DefaultLifetime);
            GrpcMethod[] methods =
            [
                .. MethodTable.Of(node, options.ElectionTimeoutMax, server._quota, options.Limits, ScanRunner.Background, node.Operations),
                MethodTable.Watch(node, options.WatchProgressInterval, time, server._watches),
                .. MethodTable.Auth(node, tokens, server._quota),
            ];
            methods = [.. methods, .. MethodTable.About(methods, new HealthService(node))];
            CallRules rules = new(Failures.ToStatus, () => server._leader.HasLeader, () => server._leader.Absent)
            {
                Admit = new Callers(node, tokens, options.CertificatesNameUsers).Admit,
                Refusal = server._gate.TokenFor,
                Refuse = server._gate.Refuse,
            };
            FrozenDictionary<string, RequestDelegate> pages = server.Pages(methods, options);
            await server._host.StartAsync(
                methods,
                pages.Concat(server._dashboard.All()).ToFrozenDictionary(StringComparer.Ordinal),
                rules,
                cancellationToken);
            // These addresses often have no TLS, and the dashboard shows keys and values.
            if (server._pages is not null) await server._pages.StartAsync([], pages, rules, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends long calls, waits a moment for the others, and stops listening.</summary>
    public Task StopAsync() => _host.StopAsync();

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        if (_pages is not null) await _pages.DisposeAsync();
        await _dashboard.DisposeAsync();
        await _pings.DisposeAsync();
        await _space.DisposeAsync();
        if (_compaction is not null) await _compaction.DisposeAsync();
        await _leader.DisposeAsync();
        _gate.Dispose();
    }

    private FrozenDictionary<string, RequestDelegate> Pages(GrpcMethod[] methods, EtcdServerOptions options)
    {
        StatusPages status = new(
            new NodeMetrics(_node, _quota, options.Compaction is not null || options.CompactsBySize).Write,
            new OperationMetrics(_node, _watches).Write,
            new SnapshotMetrics(_node).Write,
            new PeerMetrics(_node, _pings).Write,
            new CallMetrics(methods, _traffic).Write,
            new ElectionMetrics(_dashboard.Store).Write,
            new CertificateMetrics(options.Certificates).Write,
            new IntegrityMetrics(_node).Write,
            ProcessMetrics.Write);
        return new HealthPages(_node, _quota).All().Concat(status.All()).ToFrozenDictionary(StringComparer.Ordinal);
    }
}
