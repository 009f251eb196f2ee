namespace Tenure.Kubernetes.Tests.Servers;

/// <summary>
/// The real API server with `./test kubernetes`, and otherwise the stand-in, which is faster. The tests are the same. Tests
/// that need the real one start a <see cref="RealApiServer"/> themselves.
/// </summary>
internal static class ChosenApiServer
{
    public static bool IsReal { get; } = Environment.GetEnvironmentVariable("TENURE_KUBERNETES") == "real";

    /// <summary>Starts one that serves.</summary>
    public static async Task<ApiServer> StartAsync()
    {
        if (IsReal) return await RealApiServer.StartAsync();
        StandInApiServer server = new();
        await server.ServeAsync();
        return server;
    }
}
