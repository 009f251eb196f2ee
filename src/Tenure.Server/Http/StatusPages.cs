using Microsoft.AspNetCore.Http;
using Tenure.Server.Metrics;

namespace Tenure.Server.Http;

/// <summary>The version and the metrics of this member, for people and for Prometheus.</summary>
/// <param name="metrics">Each writes a part of the metrics. None of them waits for the cluster.</param>
internal sealed class StatusPages(params IReadOnlyList<Action<MetricsText>> metrics)
{
    public IEnumerable<KeyValuePair<string, RequestDelegate>> All() => [new("/version", VersionAsync), new("/metrics", MetricsAsync)];

    private static Task VersionAsync(HttpContext http) => http.RespondAsync(
        StatusCodes.Status200OK,
        "application/json",
        $$"""{"etcdserver":"{{ApiVersion.Server}}","etcdcluster":"{{ApiVersion.Cluster}}","storage":"{{ApiVersion.Cluster}}"}""");

    private Task MetricsAsync(HttpContext http)
    {
        MetricsText text = new();
        foreach (Action<MetricsText> write in metrics) write(text);
        return http.RespondAsync(StatusCodes.Status200OK, MetricsText.ContentType, $"{text}");
    }
}
