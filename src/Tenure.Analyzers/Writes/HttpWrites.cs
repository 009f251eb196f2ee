using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>Requests with POST, PUT, PATCH and DELETE.</summary>
internal sealed class HttpWrites : WriteKind
{
    private static readonly HashSet<string> Changes =
    [
        "PostAsync", "PutAsync", "PatchAsync", "DeleteAsync", "PostAsJsonAsync", "PutAsJsonAsync", "PatchAsJsonAsync",
        "DeleteFromJsonAsync",
    ];

    private static readonly HashSet<string> Methods = ["Post", "Put", "Patch", "Delete"];

    /// <summary>Addresses at which a POST signs in, runs a query or reports figures.</summary>
    private static readonly HashSet<string> Harmless =
    [
        "auth", "oauth", "login", "signin", "token", "search", "query", "graphql", "log", "logs", "metrics", "telemetry", "traces",
        "health", "heartbeat", "ping", "completions", "embeddings", "generate", "ollama", "openai",
    ];

    public override bool IsHarmless(IOperation write, Flows flows)
    {
        if (((IInvocationOperation)write).TargetMethod.Name.StartsWith("Send", StringComparison.Ordinal) && !Sends(write, flows))
            return true;
        return write.ChildOperations
            .Where(part =>
                part is not IArgumentOperation { Parameter.Type.Name: not ("String" or "Uri" or "HttpRequestMessage" or "HttpClient") })
            .Any(flows.Mentioning(Harmless).Include);
    }

    protected override bool Matches(IOperation operation) => operation switch
    {
        IInvocationOperation { TargetMethod: { Name: "Send" or "SendAsync", ContainingType: var type } } =>
            type.IsA("System.Net.Http", "HttpMessageInvoker"),
        IInvocationOperation { TargetMethod: { ContainingType: var type } method } => Changes.Contains(method.Name)
            && (type.IsA("System.Net.Http", "HttpClient") || type.Is("System.Net.Http.Json", "HttpClientJsonExtensions")),
        _ => false,
    };

    /// <summary>Whether the code shows that the request has one of the methods.</summary>
    private static bool Sends(IOperation write, Flows flows) =>
        new Dependents(flows, IsMethod, withParts: true).Include(write);

    private static bool IsMethod(IOperation operation) =>
        operation.Named() is { Name: var name, ContainingType: var type } && Methods.Contains(name)
            && type.Is("System.Net.Http", "HttpMethod");
}
