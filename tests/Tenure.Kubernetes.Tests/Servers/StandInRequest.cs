using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Tenure.Kubernetes.Tests.Servers;

/// <summary>One request at the stand-in, as the API's paths say it.</summary>
internal sealed class StandInRequest
{
    private const string Prefix = "/apis/coordination.k8s.io/v1/namespaces/";

    public StandInRequest(HttpContext context)
    {
        Context = context;
        string path = context.Request.Path.Value ?? "";
        IsOfLeases = path.StartsWith(Prefix, StringComparison.Ordinal);
        string[] parts = IsOfLeases ? path[Prefix.Length..].Split('/') : [];
        IsOfLeases &= parts is [_, "leases"] or [_, "leases", _];
        if (!IsOfLeases) return;
        Namespace = parts[0];
        IsWatch = context.Request.Query["watch"] == "true";
        Name = parts.Length > 2
            ? parts[2]
            : ((string?)context.Request.Query["fieldSelector"])?.Replace("metadata.name=", "", StringComparison.Ordinal);
    }

    public HttpContext Context { get; }

    public bool IsOfLeases { get; }

    public bool IsWatch { get; }

    public string Namespace { get; } = "";

    public string? Name { get; }

    /// <summary>As rules name what is asked.</summary>
    public string Verb => Context.Request.Method switch
    {
        "GET" when IsWatch => "watch",
        "GET" when IsOfLeases && Name is null => "list",
        "POST" => "create",
        "PUT" => "update",
        string other => other.ToLowerInvariant(),
    };

    public string Forbidden(string user) =>
        $"leases.coordination.k8s.io{(Verb == "create" ? "" : $" \"{Name}\"")} is forbidden: "
        + $"User \"{user}\" cannot {Verb} resource \"leases\" in "
        + $"API group \"coordination.k8s.io\" in the namespace \"{Namespace}\"";

    public async Task<JsonObject> BodyAsync()
    {
        using StreamReader reader = new(Context.Request.Body);
        return (JsonObject)JsonNode.Parse(await reader.ReadToEndAsync())!;
    }

    public Task AnswerAsync(int code, JsonObject answer)
    {
        Context.Response.StatusCode = code;
        Context.Response.ContentType = "application/json";
        return Context.Response.WriteAsync(answer.ToJsonString());
    }

    /// <summary>A Status; where there is no reason, the text alone.</summary>
    public Task RefuseAsync(int code, string? reason, string message, string? kind = "leases")
    {
        if (reason is not null) return AnswerAsync(code, Status(code, reason, message, Name, kind));
        Context.Response.StatusCode = code;
        return Context.Response.WriteAsync(message);
    }

    public static JsonObject Status(int code, string reason, string message, string? name = null, string? kind = null) => new()
    {
        ["kind"] = "Status",
        ["apiVersion"] = "v1",
        ["status"] = "Failure",
        ["message"] = message,
        ["reason"] = reason,
        ["code"] = code,
        ["details"] = new JsonObject { ["name"] = name, ["kind"] = kind },
    };
}
