using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Tenure.Dashboard;
using Tenure.Node;
using Tenure.Node.Peers;
using Tenure.Server.Http;
using Tenure.Server.Maintenance;

namespace Tenure.Server.Dashboard;

/// <summary>
/// The dashboard: a page for browsers at the root of the client port, and the data that it shows. Nothing here needs a
/// quorum, so the dashboard works while the cluster has no leader.
/// </summary>
internal sealed class DashboardPages : IAsyncDisposable
{
    /// <summary>The path where a member reports about itself to the other members.</summary>
    public const string MemberPath = "/dashboard/member";

    private readonly Func<MemberReport> _ownReport;
    private readonly ClusterReports _reports;
    private readonly DashboardView _view;

    public DashboardPages(ClusterNode node, SpaceQuota quota, PeerStreams streams, TimeProvider time)
    {
        Store = new StoreWatch(node, time);
        _ownReport = () => MemberReport.Of(node, Store, quota, time.GetUtcNow());
        _reports = new ClusterReports(node, _ownReport, streams, time);
        _view = new DashboardView(node, Store, _reports, new LeaseTimes(node, time), time);
    }

    public StoreWatch Store { get; }

    public IEnumerable<KeyValuePair<string, RequestDelegate>> All() =>
    [
        new("/", PageAsync),
        new("/dashboard/state", StateAsync),
        new("/dashboard/job", JobAsync),
        new(MemberPath, MemberAsync),
    ];

    public async ValueTask DisposeAsync()
    {
        await Store.DisposeAsync();
        _reports.Dispose();
    }

    /// <summary>
    /// Responds to browsers. Everybody else gets etcd's response, because some programs find out in this way what they talk
    /// to.
    /// </summary>
    private static Task PageAsync(HttpContext http)
    {
        if (!$"{http.Request.Headers.Accept}".Contains("text/html", StringComparison.OrdinalIgnoreCase)) return http.RespondNotFoundAsync();
        foreach ((string name, string value) in PageFile.Cluster.Headers) http.Response.Headers[name] = value;
        http.Response.Headers.Vary = "Accept";
        return http.RespondAsync(StatusCodes.Status200OK, PageFile.ContentType, PageFile.Cluster.Html);
    }

    private async Task JobAsync(HttpContext http) => await (await _view.FindJobAsync($"{http.Request.Query["name"]}") is { } job
        ? RespondAsync(http, JsonSerializer.Serialize(job, DashboardJson.Default.JobDetails))
        : RespondAsync(http, """{"detail":"This member shows no such job."}""", StatusCodes.Status404NotFound));

    private async Task StateAsync(HttpContext http)
    {
        DashboardState state = await _view.GetAsync(PageQuery.Read(name => http.Request.Query[name]));
        await RespondAsync(http, JsonSerializer.Serialize(state, DashboardJson.Default.DashboardState));
    }

    private Task MemberAsync(HttpContext http) =>
        RespondAsync(http, JsonSerializer.Serialize(_ownReport(), DashboardJson.Default.MemberReport));

    private static Task RespondAsync(HttpContext http, string json, int status = StatusCodes.Status200OK)
    {
        foreach ((string name, string value) in PageFile.DataHeaders) http.Response.Headers[name] = value;
        return http.RespondAsync(status, "application/json", json);
    }
}
