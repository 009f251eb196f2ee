using System.Collections.Frozen;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Tenure.Node;
using Tenure.Server.Connections;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>Finds the method of a call, runs it, and makes sure that every call ends.</summary>
internal sealed class CallDispatcher(
    IEnumerable<GrpcMethod> methods,
    CallRules rules,
    TimeProvider time,
    ILogger logger,
    CancellationToken stopping)
{
    /// <summary>
    /// etcd's Go client before 3.5.6 opens a watch again at once after <c>Unavailable</c>. A refusal that lasts must come
    /// late, or client and member would spin.
    /// </summary>
    private static readonly TimeSpan StreamRefusalDelay = TimeSpan.FromMilliseconds(100);

    private readonly FrozenDictionary<string, GrpcMethod> _methods =
        methods.ToFrozenDictionary(method => method.Path, StringComparer.Ordinal);

    /// <summary>Returns null if the method does not exist.</summary>
    public GrpcMethod? Find(string path) => _methods.GetValueOrDefault(path);

    /// <summary>Runs the call, and returns its final status.</summary>
    public ValueTask<GrpcStatus> RunAsync(HttpCall call, GrpcMethod method)
    {
        long began = method.Counts.Begin();
        if (call.ReadTimeout(out TimeSpan? timeout) is { } ended) return ValueTask.FromResult(method.Counts.End(ended, began));
        if (rules.Refusal(call, method).IsCancellationRequested) return RefuseAsync(call, method, began);
        if (call.NeedsLeader && !rules.HasLeader()) return ValueTask.FromResult(method.Counts.End(EtcdErrors.NoLeader, began));
        return RunAsync(call, method, timeout, began);
    }

    private async ValueTask<GrpcStatus> RefuseAsync(HttpCall call, GrpcMethod method, long began)
    {
        GrpcStatus status = rules.Refuse(call);
        if (method.IsStream && status.Code == GrpcStatusCode.Unavailable)
            await Task.Delay(StreamRefusalDelay, time, call.Aborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return method.Counts.End(status, began);
    }

    private async ValueTask<GrpcStatus> RunAsync(HttpCall call, GrpcMethod method, TimeSpan? timeout, long began)
    {
        CancellationToken serverStops = method.IsLasting ? stopping : CancellationToken.None;
        CancellationToken leaderAbsent = method.IsStream && call.NeedsLeader ? rules.LeaderAbsent() : CancellationToken.None;
        CancellationToken refusal = method.IsLasting ? rules.Refusal(call, method) : CancellationToken.None;
        using CallLifetime lifetime = new(timeout, time, call.Aborted, serverStops, leaderAbsent, refusal);
        call.Cancellation = lifetime.Token;
        if (timeout < CallLifetime.LongestTimer) new CallDeadline(timeout.Value, time, lifetime.Token).Enter();
        try
        {
            call.Share.KeepHeaders(call.SizeOfHeaders);
            rules.Admit(call);
            return method.Counts.End(await method.RunAsync(call), began);
        }
        catch (Exception exception) when (call.Client.IsDropped || IsDisconnection(exception) || IsDisconnection(exception.InnerException))
        {
            return method.Counts.End(lifetime.Ended ?? CallLifetime.Cancelled, began);
        }
        catch (Exception exception)
        {
            // If the call has ended, any exception from a read or a write is only a result of that.
            GrpcStatus status = lifetime.Ended ?? rules.Explain(exception) ?? Unforeseen(exception, method);
            if (status == EtcdErrors.MemberUnavailable) status = rules.Refuse(call);
            if (method.IsStream && status == EtcdErrors.RulesUnknown)
                await Task.Delay(StreamRefusalDelay, time, lifetime.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return method.Counts.End(status, began);
        }
        finally
        {
            call.Release();
        }
    }

    private GrpcStatus Unforeseen(Exception exception, GrpcMethod method)
    {
        if (exception is OutOfMemoryException)
        {
            logger.CallOutOfMemory(method.Path);
            return new GrpcStatus(
                GrpcStatusCode.Unavailable,
                "etcdserver: the member ran out of memory during this call; a write may have been applied");
        }

        logger.CallFailed(exception, method.Path);
        return new GrpcStatus(GrpcStatusCode.Internal, $"the server failed in {method.Path}; the reason is in its log");
    }

    private static bool IsDisconnection(Exception? exception) =>
        exception is ClientGoneException or ConnectionAbortedException or ConnectionResetException;
}
