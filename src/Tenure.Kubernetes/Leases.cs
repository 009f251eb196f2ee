using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tenure.Kubernetes.Api;

namespace Tenure.Kubernetes;

/// <summary>
/// The requests for one Lease. Each change names the version that it replaces, so it never overwrites anything that we
/// have not read.
/// </summary>
internal sealed class Leases(ApiClient client, string leaseNamespace, string name, RequestKind kind = RequestKind.Plain)
{
    private readonly string _all = $"apis/coordination.k8s.io/v1/namespaces/{leaseNamespace}/leases";

    /// <summary>The same requests for a renewal, which also get through while the thread pool is starved.</summary>
    public Leases ForRenewal => new(client, leaseNamespace, name, RequestKind.Renewal);

    public string Name => name;

    public LeaseObject Vacant => LeaseObject.Vacant(leaseNamespace, name);

    private string Path => $"{_all}/{name}";

    public string Place => $"leases \"{name}\" in the namespace \"{leaseNamespace}\"";

    /// <summary>The requests for another Lease of the same namespace.</summary>
    public Leases Beside(string otherName) => new(client, leaseNamespace, otherName);

    /// <summary>Reads the Lease. Returns null if it does not exist.</summary>
    public Task<LeaseObject?> GetAsync(CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, Path, body: null, IsMissing, cancellationToken);

    /// <summary>
    /// Returns the names of all Leases of the namespace. It reads the table that kubectl shows, whose first column is the
    /// name. A list of only metadata would still have the annotations, and so the content of all records.
    /// </summary>
    public async Task<List<string>> ListNamesAsync(CancellationToken cancellationToken)
    {
        string what = $"LIST leases in the namespace \"{leaseNamespace}\", which needs the permission list";
        List<string> names = [];
        string next = "";
        do
        {
            string path = $"{_all}?includeObject=None&limit=200&continue={Uri.EscapeDataString(next)}";
            JsonObject page = await client.RequestAsync(HttpMethod.Get, path, null, what, RequestKind.List, cancellationToken);
            if ($"{page["kind"]}" != "Table") throw client.ApiErrors.Unusable($"{what}: the response is not a Table");
            names.AddRange((page["rows"] as JsonArray ?? []).Select(row => $"{row?["cells"]?[0]}"));
            next = $"{page["metadata"]?["continue"]}";
        }
        while (next != "");
        return names;
    }

    /// <summary>Creates the Lease. Returns null if it already exists.</summary>
    public Task<LeaseObject?> CreateAsync(LeaseObject lease, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, _all, lease, error => error.Code == HttpStatusCode.Conflict, cancellationToken);

    /// <summary>
    /// Replaces the Lease, but only the version from which the change was made. Returns null if there is a newer
    /// version, or if the Lease was deleted. The object contains the uid that we read, so a change cannot create a
    /// deleted Lease again.
    /// </summary>
    public Task<LeaseObject?> ReplaceAsync(LeaseObject changed, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Put, Path, changed, IsOutdated, cancellationToken);

    /// <summary>
    /// Returns the events of the Lease after a version, or from now on if no version is given, until the server ends
    /// the watch.
    /// </summary>
    /// <exception cref="KubernetesException">Has the code 410 if the version is too old.</exception>
    public async IAsyncEnumerable<LeaseEvent> WatchAsync(
        string? after, TimeSpan maxWait, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string query =
            $"?watch=true&allowWatchBookmarks=true&fieldSelector=metadata.name%3D{name}&timeoutSeconds={(int)maxWait.TotalSeconds}"
                + (after is null ? "" : $"&resourceVersion={Uri.EscapeDataString(after)}");
        using LineStream lines = await client.StreamAsync(_all + query, $"WATCH {Place}", cancellationToken);
        yield return LeaseEvent.Begun;
        while (await lines.ReadAsync(cancellationToken) is { } line) yield return Read(line);
    }

    /// <summary>No leadership can follow this Lease, and somebody must correct it by hand.</summary>
    public LeaderElectionException Unusable(string why) => client.ApiErrors.Unusable($"{Place} {why}");

    public LeaderElectionException KeepsChanging(int attempts) => client.ApiErrors.KeepsChanging($"PUT {Place}", attempts);

    /// <summary>Without a Status, the error may come from a proxy, or from a server that has no Leases.</summary>
    private static bool IsMissing(KubernetesException error) => error is { Code: HttpStatusCode.NotFound, Status: not null };

    private static bool IsOutdated(KubernetesException error) =>
        IsMissing(error) || error is { Code: HttpStatusCode.Conflict, Status: not null };

    /// <summary>Returns the Lease in the response, or null after an error that the caller expects.</summary>
    private async Task<LeaseObject?> SendAsync(
        HttpMethod method, string path, LeaseObject? body, Predicate<KubernetesException> isExpected, CancellationToken cancellationToken)
    {
        try
        {
            return new LeaseObject(await client.RequestAsync(method, path, body?.Json, $"{method} {Place}", kind, cancellationToken));
        }
        catch (KubernetesException exception) when (isExpected(exception))
        {
            return null;
        }
    }

    private LeaseEvent Read(string line)
    {
        JsonObject? json;
        try
        {
            json = JsonNode.Parse(line) as JsonObject;
        }
        catch (JsonException)
        {
            json = null;
        }

        if (json?["object"] is not JsonObject about) throw client.ApiErrors.CutOff($"WATCH {Place}");
        if ((string?)json["type"] == "ERROR")
            throw client.ApiErrors.OfEvent($"WATCH {Place}", ApiStatus.Parse(Encoding.UTF8.GetBytes(about.ToJsonString())));
        json.Remove("object");
        return new LeaseEvent((string?)json["type"], new LeaseObject(about));
    }
}
