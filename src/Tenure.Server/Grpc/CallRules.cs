using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>What the gRPC layer must know about the server.</summary>
/// <param name="Explain">Returns the status for an exception from a method; null if the exception is a bug.</param>
/// <param name="HasLeader">Whether this member knows a leader now. If not, calls that need a leader are refused, so
/// that their clients use another member and do not wait at one that is cut off.</param>
/// <param name="LeaderAbsent">Cancelled when there was no leader for a long time. This ends streams that need a leader.
/// It does not happen earlier, because a new stream costs a client more than waiting for an election.</param>
internal sealed record CallRules(
    Func<Exception, GrpcStatus?> Explain, Func<bool> HasLeader, Func<CancellationToken> LeaderAbsent)
{
    /// <summary>Finds out who calls, before the method runs.</summary>
    public Action<HttpCall> Admit { get; init; } = _ => { };

    /// <summary>Cancelled if this member must not serve the call, or no longer.</summary>
    public Func<HttpCall, GrpcMethod, CancellationToken> Refusal { get; init; } = (_, _) => CancellationToken.None;

    /// <summary>Returns the status for a call that this member does not serve.</summary>
    public Func<HttpCall, GrpcStatus> Refuse { get; init; } = _ => EtcdErrors.MemberUnavailable;
}
