using System.Collections.Frozen;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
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
    private readonly FrozenDictionary<string, GrpcMethod> _methods =
        methods.ToFrozenDictionary(method => method.Path, StringComparer.Ordinal);

    /// <summary>Returns null if the method does not exist.</summary>
    public GrpcMethod? Find(string path) => _methods.GetValueOrDefault(path);

    /// <summary>Runs the call, and returns its final status.</summary>
    public ValueTask<GrpcStatus> RunAsync(HttpCall call, GrpcMethod method)
    {
        long began = method.Counts.Begin();
        TimeSpan? timeout = null;
        if (call.Timeout is { } text)
        {
            if (!GrpcTimeout.TryRead(text, out TimeSpan parsed)) return ValueTask.FromResult(method.Counts.End(Malformed(text), began));
            timeout = parsed;
        }

        if (call.NeedsLeader && !rules.HasLeader()) return ValueTask.FromResult(method.Counts.End(EtcdErrors.NoLeader, began));
        return RunAsync(call, method, timeout, began);
    }

    private async ValueTask<GrpcStatus> RunAsync(HttpCall call, GrpcMethod method, TimeSpan? timeout, long began)
    {
        CancellationToken serverStops = method.IsLasting ? stopping : CancellationToken.None;
        CancellationToken leaderAbsent = method.IsStream && call.NeedsLeader ? rules.LeaderAbsent() : CancellationToken.None;
        using CallLifetime lifetime = new(timeout, time, call.Aborted, serverStops, leaderAbsent);
        call.Cancellation = lifetime.Token;
        try
        {
            call.Share.KeepHeaders(call.SizeOfHeaders);
            if (rules.Admit(call, method) is { } admission) await admission;
            return method.Counts.End(await method.RunAsync(call), began);
        }
        catch (Exception exception) when (call.Client.IsDropped || IsDisconnection(exception) || IsDisconnection(exception.InnerException))
        {
            return method.Counts.End(lifetime.Ended ?? CallLifetime.Cancelled, began);
        }
        catch (Exception exception)
        {
            // If the call has ended, any exception from a read or a write is only a result of that.
            return method.Counts.End(lifetime.Ended ?? rules.Explain(exception) ?? Unforeseen(exception, method), began);
        }
        finally
        {
            call.Share.End();
        }
    }

    private GrpcStatus Unforeseen(Exception exception, GrpcMethod method)
    {
        logger.CallFailed(exception, method.Path);
        return new GrpcStatus(GrpcStatusCode.Internal, $"the server failed in {method.Path}; the reason is in its log");
    }

    private static bool IsDisconnection(Exception? exception) => exception is ClientGoneException or ConnectionAbortedException or ConnectionResetException;

    private static GrpcStatus Malformed(string timeout) =>
        new(GrpcStatusCode.Internal, $"malformed grpc-timeout: {timeout}");
}
