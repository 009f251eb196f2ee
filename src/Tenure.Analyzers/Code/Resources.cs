using Microsoft.CodeAnalysis;

namespace Tenure.Analyzers;

/// <summary>Distinguishes what a token does to the objects that it is passed to.</summary>
internal static class Resources
{
    /// <summary>
    /// Whether writes go through objects of this type. A method that gets such an object and a token may tie them
    /// together, as a fence does that begins a transaction on a connection.
    /// </summary>
    public static bool IsResource(ITypeSymbol? type) =>
        type.IsA("System.Data", "IDbConnection")
        || type.IsA("System.Data", "IDbTransaction")
        || type.IsA("System.Data", "IDbCommand")
        || type.IsContext()
        || type.IsA("Microsoft.EntityFrameworkCore.Infrastructure", "DatabaseFacade")
        || type.IsA("System.Net.Http", "HttpClient")
        || type.IsA("System.Net.Http", "HttpRequestMessage")
        || type.IsA("System.Net.Http.Headers", "HttpHeaders")
        || type.IsA("Grpc.Core", "Metadata");

    /// <summary>Whether the method may get a token, but protects no later write of its connection or container.</summary>
    public static bool LeavesUnfenced(IMethodSymbol method) =>
        (method.ContainingType.Is("Tenure", "SqlFence") && method.Name is "RaiseAsync" or "EnsureRaisedAsync" or "Condition")
        || method.ContainingNamespace?.ToDisplayString() is "Azure.Storage.Blobs" or "Azure.Storage.Blobs.Specialized";

    /// <summary>Whether the method runs a query, and returns what it has read.</summary>
    public static bool ReturnsRows(IMethodSymbol method) =>
        method.ContainingType.Is("Dapper", "SqlMapper")
        || (method.ContainingType.IsA("System.Data", "IDbCommand") && method.Name.StartsWith("Execute", StringComparison.Ordinal))
        || (method.ContainingType.Is(Contexts.Namespace, "EntityFrameworkQueryableExtensions") && method.ReturnType.Name == "Task");

    /// <summary>Whether an object of this type does not share a token with the object that it came from.</summary>
    public static bool EndsHere(ITypeSymbol? type) =>
        type.IsA("System.Data", "IDbCommand")
        || type.IsA("System.Net.Http", "HttpRequestMessage")
        || type.IsA("System", "IServiceProvider")
        || type.IsA("Microsoft.Extensions.DependencyInjection", "IServiceScope")
        || type?.Name.EndsWith("Factory", StringComparison.Ordinal) == true;

    /// <summary>Whether the method only reports what happens.</summary>
    public static bool IsTalk(IMethodSymbol method) =>
        method.ContainingType.Is("System", "Console")
        || method.ContainingNamespace?.ToDisplayString() is "Microsoft.Extensions.Logging" or "System.Diagnostics" or "Serilog" or "NLog";
}
