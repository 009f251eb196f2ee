using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections.Features;
using Tenure.Node;
using Tenure.Server.Connections;
using Tenure.Server.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Server;

/// <summary>
/// Refuses the calls that this member cannot serve in its condition, in a way that sends their clients to another member
/// (ADR 56). It lets through what an operator needs to examine and replace the member.
/// </summary>
internal sealed class CallGate : IDisposable
{
    private static readonly string[] DataPaths =
        ["/etcdserverpb.KV/", "/etcdserverpb.Watch/", "/etcdserverpb.Lease/", "/v3electionpb.", "/v3lockpb."];

    /// <summary>What needs no other member.</summary>
    private static readonly string[] LocalPaths =
        [EtcdMethods.Status, EtcdMethods.MemberList, EtcdMethods.Snapshot, EtcdMethods.Hash, EtcdMethods.Authenticate, "/grpc."];

    /// <summary>
    /// etcd's Go client repeats a write at its next endpoint only after this text, which tells it that nothing was executed.
    /// </summary>
    private static readonly GrpcStatus NoConnection = new(GrpcStatusCode.Unavailable, "there is no connection available");

    /// <summary>A client whose calls are refused for so long may be behind a load balancer, and need a new connection.</summary>
    private static readonly TimeSpan ReconnectAfter = TimeSpan.FromSeconds(1);

    private readonly ClusterNode _node;
    private readonly TimeProvider _time;
    private readonly ConditionalWeakTable<ClientConnection, StrongBox<long>> _firstRefused = [];

    /// <summary>Open calls may still use the token of a former source, so no source is disposed of.</summary>
    private volatile CancellationTokenSource _closed = new();

    /// <summary>The same for the calls that also end when this member lags.</summary>
    private volatile CancellationTokenSource _closedOrLagging = new();

    public CallGate(ClusterNode node, TimeProvider time)
    {
        (_node, _time) = (node, time);
        node.StatusChanged += EndLastingCalls;
    }

    /// <inheritdoc cref="CallRules.Refusal"/>
    public CancellationToken TokenFor(HttpCall call, GrpcMethod method)
    {
        bool refusesLag = method.IsLasting && call.RefusesLag;
        CancellationToken closed = (refusesLag ? _closedOrLagging : _closed).Token;
        NodeStatus status = _node.Status;
        bool isRefused = (status.IsUnavailable && !IsIn(method, LocalPaths))
            || (status.IsLaggingFollower && refusesLag)
            || (Differs(status) && (IsIn(method, DataPaths) || method.Path == EtcdMethods.Snapshot));
        if (isRefused) return new CancellationToken(canceled: true);
        return method.IsLasting && IsIn(method, DataPaths) ? closed : CancellationToken.None;
    }

    /// <inheritdoc cref="CallRules.Refuse"/>
    public GrpcStatus Refuse(HttpCall call)
    {
        NodeStatus status = _node.Status;
        if (Differs(status)) return EtcdErrors.Corrupt;
        long since = _firstRefused.GetValue(call.Client, _ => new StrongBox<long>(_time.GetTimestamp())).Value;
        if (_time.GetElapsedTime(since) >= ReconnectAfter)
            call.Client.Socket.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();

        if (call.IsFromGo) return NoConnection;
        if (status.Condition.HasFlag(MemberCondition.Stopped)) return EtcdErrors.Stopped;
        if (status is { IsLaggingFollower: true, IsUnavailable: false }) return EtcdErrors.MemberLags;
        return ConditionText.Of(status.Condition).FirstOrDefault() is { } cause
            ? EtcdErrors.MemberUnavailable with { Message = $"{EtcdErrors.MemberUnavailable.Message}, because it {cause.Predicate}" }
            : EtcdErrors.MemberUnavailable;
    }

    public void Dispose() => _node.StatusChanged -= EndLastingCalls;

    private static bool Differs(NodeStatus status) => status.Condition.HasFlag(MemberCondition.DataDiffers);

    private static bool IsIn(GrpcMethod method, string[] paths)
    {
        foreach (string path in paths)
            if (method.Path.StartsWith(path, StringComparison.Ordinal)) return true;
        return false;
    }

    private void EndLastingCalls()
    {
        NodeStatus status = _node.Status;
        if (!status.ServesData) _ = Interlocked.Exchange(ref _closed, new CancellationTokenSource()).CancelAsync();
        if (!status.ServesData || status.IsLaggingFollower)
            _ = Interlocked.Exchange(ref _closedOrLagging, new CancellationTokenSource()).CancelAsync();
    }
}
