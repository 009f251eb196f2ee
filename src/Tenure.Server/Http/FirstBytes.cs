using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Tenure.Server.Http;

/// <summary>Inspects the first bytes of a connection without consuming them.</summary>
internal static class FirstBytes
{
    /// <summary>A connection that does not say within this time what it speaks is closed.</summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Returns null if the connection ends too early, or is too slow.</summary>
    /// <param name="judge">Returns null if it needs more bytes.</param>
    public static async Task<bool?> JudgeAsync(ConnectionContext connection, Func<ReadOnlySequence<byte>, bool?> judge, TimeProvider time)
    {
        PipeReader input = connection.Transport.Input;
        // When the server stops, it must not wait for a connection that sends nothing.
        CancellationToken stops = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using CancellationTokenSource late = new(WaitTimeout, time);
        using CancellationTokenRegistration atStop =
            stops.UnsafeRegister(static reader => ((PipeReader)reader!).CancelPendingRead(), input);
        using CancellationTokenRegistration atDeadline =
            late.Token.UnsafeRegister(static reader => ((PipeReader)reader!).CancelPendingRead(), input);
        try
        {
            while (true)
            {
                ReadResult read = await input.ReadAsync();
                bool? verdict = judge(read.Buffer);
                // If we marked bytes as examined, we would get them again only together with new ones.
                input.AdvanceTo(read.Buffer.Start, verdict is null ? read.Buffer.End : read.Buffer.Start);
                if (verdict is not null) return verdict;
                if (read.IsCompleted || read.IsCanceled) return null;
            }
        }
        catch (Exception exception) when (exception is IOException or ConnectionAbortedException)
        {
            // Some probes open a connection only to check whether that works.
            return null;
        }
    }
}
