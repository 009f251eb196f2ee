using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>One method: its paths, and the code that runs.</summary>
internal abstract class GrpcMethod(string path, string? jsonPath)
{
    public string Path { get; } = path;

    /// <summary>The path for clients without gRPC, after the version; null if they cannot call the method.</summary>
    public string? JsonPath { get; } = jsonPath;

    /// <summary>
    /// Whether a call may last as long as the client wants. When the server stops, it ends such calls, and waits for
    /// all others, because they are short.
    /// </summary>
    public abstract bool IsLasting { get; }

    /// <summary>Whether there may be more than one request or response.</summary>
    public abstract bool IsStream { get; }

    /// <summary>The kind of method in the words of gRPC's metrics.</summary>
    public abstract string Type { get; }

    public CallCounts Counts { get; } = new();

    /// <summary>Runs the call, and returns its final status.</summary>
    public abstract ValueTask<GrpcStatus> RunAsync(ServerCall call);
}
