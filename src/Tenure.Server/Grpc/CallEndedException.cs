using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>Ends a stream with a status, from the middle of a series of responses.</summary>
internal sealed class CallEndedException(GrpcStatus status) : Exception(status.Message)
{
    public GrpcStatus Status => status;
}
