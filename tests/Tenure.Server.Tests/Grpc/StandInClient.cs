using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Server.Connections;

namespace Tenure.Server.Tests.Grpc;

/// <summary>Makes a client's connection without a socket and without limits.</summary>
internal static class StandInClient
{
    public static ClientConnection Connect() =>
        new(new(1, long.MaxValue, long.MaxValue, TimeProvider.System, NullLogger.Instance), new DefaultConnectionContext());
}
