using System.Reflection;

namespace Tenure;

/// <summary>
/// A tool that generates OpenAPI documents at build time. It starts the application with the configured database, and some
/// with all hosted services. A build must not migrate that, campaign or run jobs.
/// </summary>
internal static class DocumentTool
{
    /// <summary>ASP.NET Core's manual recommends this check, in its section on build-time document generation.</summary>
    public static bool IsRunning { get; } =
        Assembly.GetEntryAssembly()?.GetName().Name is "GetDocument.Insider" or "dotnet-swagger" or "NSwag.AspNetCore.Launcher";
}
