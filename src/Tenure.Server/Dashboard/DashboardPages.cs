using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Tenure.Node;
using Tenure.Node.Peers;
using Tenure.Server.Http;

namespace Tenure.Server.Dashboard;

/// <summary>
/// The dashboard: a page for browsers at the root of the client port, and the data that it shows. Nothing here needs a
/// quorum, so the dashboard works while the cluster has no leader.
/// </summary>
internal sealed class DashboardPages : IAsyncDisposable
{
    /// <summary>The path where a member reports about itself to the other members.</summary>
    public const string MemberPath = "/dashboard/member";

    private readonly ClusterNode _node;
    private readonly TimeProvider _time;
    private readonly ClusterReports _reports;
    private readonly DashboardView _view;
    private readonly PageFile _page = PageFile.Load();

    public DashboardPages(ClusterNode node, PeerStreams streams, TimeProvider time)
    {
        (_node, _time) = (node, time);
        Store = new StoreWatch(node, time);
        _reports = new ClusterReports(node, Store, streams, time);
        _view = new DashboardView(node, Store, _reports, new LeaseTimes(node, time), time);
    }

    public StoreWatch Store { get; }

    public IEnumerable<KeyValuePair<string, RequestDelegate>> All() =>
    [
        new("/", _page.RespondAsync),
        new("/dashboard/state", StateAsync),
        new(MemberPath, MemberAsync),
    ];

    public async ValueTask DisposeAsync()
    {
        await Store.DisposeAsync();
        _reports.Dispose();
    }

    private async Task StateAsync(HttpContext http)
    {
        DashboardState state = await _view.GetAsync(ElectionQuery.Read(http.Request.Query));
        await RespondAsync(http, JsonSerializer.Serialize(state, DashboardJson.Default.DashboardState));
    }

    private Task MemberAsync(HttpContext http) =>
        RespondAsync(http, JsonSerializer.Serialize(MemberReport.Of(_node, Store, _time.GetUtcNow()), DashboardJson.Default.MemberReport));

    private static Task RespondAsync(HttpContext http, string json)
    {
        http.Response.Headers.CacheControl = "no-store";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        return http.RespondAsync(StatusCodes.Status200OK, "application/json", json);
    }
}
