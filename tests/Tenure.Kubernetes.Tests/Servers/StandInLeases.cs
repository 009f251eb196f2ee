using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Tenure.Kubernetes.Tests.Servers;

/// <summary>
/// The Leases of the stand-in: one counter of versions for all, a change only of the version that was read, and what
/// has happened.
/// </summary>
internal sealed class StandInLeases
{
    private static readonly string[] Namespaces = ["default", "kube-system"];

    private readonly Lock _gate = new();
    private readonly Dictionary<string, JsonObject> _leases = [];
    private readonly List<(long Version, string Key, string Type, JsonObject Lease)> _events = [];
    private TaskCompletionSource _happened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _watchesEnded;
    private long _version = 100;
    private long _forgotten = 100;
    private int _watchesBegun;

    public int WatchesBegun => Volatile.Read(ref _watchesBegun);

    public void Forget()
    {
        lock (_gate)
        {
            _events.Clear();
            _forgotten = ++_version;
            _watchesEnded++;
            Happened();
        }
    }

    public void EndWatches()
    {
        lock (_gate)
        {
            _watchesEnded++;
            Happened();
        }
    }

    public async Task AnswerAsync(StandInRequest request, Func<Task> goingOn)
    {
        string key = $"{request.Namespace}/{request.Name}";
        if (request.IsWatch)
        {
            await WatchAsync(request, key, goingOn);
            return;
        }

        JsonObject? body = request.Verb is "create" or "update" or "patch" ? await request.BodyAsync() : null;
        Func<Task> answer;
        lock (_gate)
        {
            answer = request.Verb switch
            {
                "get" => _leases.TryGetValue(key, out JsonObject? lease) ? Answered(request, 200, lease) : Missing(request),
                "list" => Answered(request, 200, List(request)),
                "create" => Create(request, body!),
                "update" => Update(request, key, body!),
                "patch" => Patch(request, key, body!),
                "delete" => Delete(request, key),
                _ => () => request.RefuseAsync(405, "MethodNotAllowed", "the server does not allow this method on the requested resource"),
            };
        }

        await answer();
    }

    /// <summary>The table of names. A server may return fewer rows than the limit, and this one returns one on each page.</summary>
    private JsonObject List(StandInRequest request)
    {
        string? next = _leases.Keys.Where(key => key.StartsWith($"{request.Namespace}/", StringComparison.Ordinal))
            .Where(key => string.CompareOrdinal(key, request.Context.Request.Query["continue"]) > 0)
            .Min(StringComparer.Ordinal);
        JsonArray rows = next is null ? [] : [new JsonObject { ["cells"] = new JsonArray(next.Split('/')[1]) }];
        return new JsonObject { ["kind"] = "Table", ["metadata"] = new JsonObject { ["continue"] = next }, ["rows"] = rows };
    }

    private Func<Task> Create(StandInRequest request, JsonObject lease)
    {
        string name = (string)lease["metadata"]!["name"]!, key = $"{request.Namespace}/{name}";
        if (!Namespaces.Contains(request.Namespace))
            return () => request.RefuseAsync(404, "NotFound", $"namespaces \"{request.Namespace}\" not found", "namespaces");
        if (_leases.ContainsKey(key))
            return () => request.RefuseAsync(409, "AlreadyExists", $"leases.coordination.k8s.io \"{name}\" already exists");
        if (Invalid(lease) is { } invalid) return () => request.RefuseAsync(422, "Invalid", invalid);

        lease["metadata"]!["namespace"] = request.Namespace;
        lease["metadata"]!["uid"] = $"{Guid.NewGuid()}";
        lease["metadata"]!["creationTimestamp"] = DateTime.UtcNow.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        return Answered(request, 201, Store(key, lease, "ADDED"));
    }

    private Func<Task> Update(StandInRequest request, string key, JsonObject lease)
    {
        bool exists = _leases.TryGetValue(key, out JsonObject? present);
        if (!exists && lease["metadata"]?["uid"] is null) return Create(request, lease); // A PUT may create a Lease.
        if (exists && lease["metadata"]?["resourceVersion"] is null)
            return () =>
                request.RefuseAsync(422, "Invalid", "metadata.resourceVersion: Invalid value: 0x0: must be specified for an update");
        if (!exists || Differs("uid") || Differs("resourceVersion"))
        {
            return () => request.RefuseAsync(
                409,
                "Conflict",
                $"Operation cannot be fulfilled on leases.coordination.k8s.io \"{request.Name}\": the object has been modified");
        }

        return Invalid(lease) is { } invalid
            ? () => request.RefuseAsync(422, "Invalid", invalid)
            : Answered(request, 200, Store(key, lease, "MODIFIED"));

        bool Differs(string field) => (string?)lease["metadata"]?[field] is { } asked && asked != (string?)present!["metadata"]![field];
    }

    private Func<Task> Patch(StandInRequest request, string key, JsonObject patch)
    {
        if (!_leases.TryGetValue(key, out JsonObject? lease)) return Missing(request);
        JsonObject merged = (JsonObject)lease.DeepClone();
        Merge(merged, patch);
        return Invalid(merged) is { } invalid
            ? () => request.RefuseAsync(422, "Invalid", invalid)
            : Answered(request, 200, Store(key, merged, "MODIFIED"));
    }

    private Func<Task> Delete(StandInRequest request, string key)
    {
        if (!_leases.Remove(key, out JsonObject? lease)) return Missing(request);
        JsonObject deleted = (JsonObject)lease.DeepClone();
        Log(key, deleted, "DELETED");
        return () => request.AnswerAsync(200, new JsonObject { ["kind"] = "Status", ["apiVersion"] = "v1", ["status"] = "Success" });
    }

    private static Func<Task> Missing(StandInRequest request) =>
        () => request.RefuseAsync(404, "NotFound", $"leases.coordination.k8s.io \"{request.Name}\" not found");

    private static Func<Task> Answered(StandInRequest request, int code, JsonObject lease)
    {
        JsonObject answer = (JsonObject)lease.DeepClone();
        return () => request.AnswerAsync(code, answer);
    }

    private JsonObject Store(string key, JsonObject lease, string type)
    {
        Log(key, lease, type);
        _leases[key] = lease;
        return lease;
    }

    private void Log(string key, JsonObject lease, string type)
    {
        lease["metadata"]!["resourceVersion"] = $"{++_version}";
        _events.Add((_version, key, type, (JsonObject)lease.DeepClone()));
        Happened();
    }

    private void Happened()
    {
        _happened.SetResult();
        _happened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>
    /// What has happened to one Lease since a version, and one bookmark; from no version on, how it is comes first.
    /// The real server sends a bookmark each minute. More would make the client of HTTP/2 send pings all the time.
    /// </summary>
    private async Task WatchAsync(StandInRequest request, string key, Func<Task> goingOn)
    {
        bool hasSentBookmark = false;
        using CancellationTokenSource over =
            new(TimeSpan.FromSeconds(int.Parse((string?)request.Context.Request.Query["timeoutSeconds"] ?? "60")));
        request.Context.Response.ContentType = "application/json";
        await request.Context.Response.StartAsync();
        string? asked = request.Context.Request.Query["resourceVersion"];
        (int ended, (long after, List<JsonObject> lines)) = Begin(key, asked is null ? null : long.Parse(asked));
        while (true)
        {
            await goingOn();
            foreach (JsonObject line in lines) await request.Context.Response.WriteAsync(line.ToJsonString() + "\n");
            await request.Context.Response.Body.FlushAsync();
            if (after < 0 || over.IsCancellationRequested || request.Context.RequestAborted.IsCancellationRequested) return;
            Task happened;
            lock (_gate)
            {
                if (_watchesEnded != ended) return;
                happened = _happened.Task;
                (after, lines) = Since(key, after);
            }

            if (lines.Count > 0) continue;
            if (!await IsQuietAsync(happened) || hasSentBookmark) continue;
            lines = [Bookmark(after)];
            hasSentBookmark = true;
        }
    }

    private (int Ended, (long After, List<JsonObject> Lines) First) Begin(string key, long? asked)
    {
        lock (_gate)
        {
            _watchesBegun++;
            return (_watchesEnded, First(key, asked));
        }
    }

    private (long After, List<JsonObject> Lines) First(string key, long? asked)
    {
        if (asked is null) return (_version, _leases.TryGetValue(key, out JsonObject? lease) ? [Event("ADDED", lease)] : []);
        return asked >= _forgotten
            ? Since(key, asked.Value)
            : (-1, [Event("ERROR", StandInRequest.Status(410, "Expired", $"too old resource version: {asked} ({_forgotten})"))]);
    }

    private (long After, List<JsonObject> Lines) Since(string key, long after) =>
        (_version, [.. _events.Where(happened => happened.Version > after && happened.Key == key)
            .Select(happened => Event(happened.Type, happened.Lease))]);

    private static JsonObject Bookmark(long version) =>
        Event("BOOKMARK", new JsonObject { ["kind"] = "Lease", ["metadata"] = new JsonObject { ["resourceVersion"] = $"{version}" } });

    private static JsonObject Event(string type, JsonObject about) => new() { ["type"] = type, ["object"] = about.DeepClone() };

    private static async Task<bool> IsQuietAsync(Task happened)
    {
        try
        {
            await happened.WaitAsync(TimeSpan.FromSeconds(1));
            return false;
        }
        catch (TimeoutException)
        {
            return true;
        }
    }

    private static string? Invalid(JsonObject lease)
    {
        if (lease["spec"]?["leaseDurationSeconds"] is { } seconds && (int)seconds <= 0)
            return $"Lease.coordination.k8s.io is invalid: spec.leaseDurationSeconds: Invalid value: {seconds}: must be greater than 0";
        return lease["spec"]?["leaseTransitions"] is { } transitions && (int)transitions < 0
            ? $"Lease.coordination.k8s.io is invalid: spec.leaseTransitions: Invalid value: {transitions}: "
                + "must be greater than or equal to 0"
            : null;
    }

    private static void Merge(JsonObject target, JsonObject patch)
    {
        foreach ((string name, JsonNode? value) in patch)
        {
            if (value is null) target.Remove(name);
            else if (value is JsonObject part && target[name] is JsonObject present) Merge(present, part);
            else target[name] = value.DeepClone();
        }
    }
}
