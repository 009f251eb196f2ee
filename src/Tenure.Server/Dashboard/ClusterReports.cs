using System.Net.Http.Headers;
using Tenure.Node;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Server.Dashboard;

/// <summary>
/// Collects the reports of all members, at most once in a second however many people view the dashboard, and not at
/// all while nobody does. It needs no leader.
/// </summary>
internal sealed class ClusterReports : IDisposable
{
    /// <summary>A little less than a second, so that a page that polls every second always gets news.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(900);

    /// <summary>A member that takes longer counts as silent.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMilliseconds(800);

    /// <summary>How long the first view of the dashboard waits for the other members. After that it shows what is known.</summary>
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private const int MaxBytes = 1 << 20;

    private readonly ClusterNode _node;
    private readonly Func<MemberReport> _ownReport;
    private readonly TimeProvider _time;
    private readonly HttpClient _http;
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, MemberProbe> _probes = [];

    public ClusterReports(ClusterNode node, Func<MemberReport> ownReport, PeerStreams streams, TimeProvider time)
    {
        (_node, _ownReport, _time) = (node, ownReport, time);
        HostConnector hosts = new(streams.Sockets, ConnectTimeout, time);
        // The members are at the addresses that the cluster has agreed on, and never behind a proxy.
        SocketsHttpHandler handler = new()
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = false,
            ConnectCallback = (context, cancellationToken) => MemberProbe.ConnectAsync(context, streams, hosts, cancellationToken),
            // An attempt outlives its request, and later requests wait for it. It must not stay at a former address.
            ConnectTimeout = ConnectTimeout,
        };
        _http = new HttpClient(handler)
        {
            Timeout = WaitTimeout,
            MaxResponseContentBufferSize = MaxBytes,
        };
        _http.DefaultRequestHeaders.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));
    }

    public async ValueTask<IReadOnlyList<MemberState>> GetAsync()
    {
        Member[] members = [.. _node.Members.OrderBy(member => member.Name, StringComparer.Ordinal).ThenBy(member => member.Id)];
        NodeId self = _node.Status.Member;
        Task[] first;
        lock (_gate)
        {
            foreach (NodeId gone in _probes.Keys.Except(members.Select(member => member.Id)).ToArray()) _probes.Remove(gone);
            first = [.. members.Where(member => member.Id != self)
                .Select(member => (Probe: ProbeOf(member.Id), Polling: ProbeOf(member.Id).Poll(member, Interval)))
                .Where(polled => !polled.Probe.IsFresh)
                .Select(polled => polled.Polling)];
        }

        if (first.Length > 0) await Task.WhenAny(Task.WhenAll(first), Task.Delay(FirstTimeout, _time));
        lock (_gate) return [.. members.Select(member => StateOf(member, self))];
    }

    public void Dispose() => _http.Dispose();

    private MemberProbe ProbeOf(NodeId member) =>
        _probes.TryGetValue(member, out MemberProbe? probe) ? probe : _probes[member] = new MemberProbe(_http, _time);

    private MemberState StateOf(Member member, NodeId self) => member.Id == self
        ? new MemberState(member, _ownReport(), null, false)
        : new MemberState(member, ProbeOf(member.Id).Report, ProbeOf(member.Id).Problem, ProbeOf(member.Id).IsSilent);
}

/// <summary>A member with its last report.</summary>
/// <param name="Problem">Why the report is old or missing; null if it is new.</param>
internal sealed record MemberState(Member Member, MemberReport? Report, string? Problem, bool IsSilent);
