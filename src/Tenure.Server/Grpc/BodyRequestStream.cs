using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Tenure.Server.Connections;
using Tenure.Server.Responses;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>
/// Reads messages from the body of a request. Nothing is read in advance. An unread message stays in Kestrel's buffer, which
/// has the size of the flow-control window. Further ones stay at the client.
/// </summary>
internal abstract class BodyRequestStream<T>(PipeReader body, IFeatureCollection call, CallShare share) : RequestStream<T>
    where T : class
{
    /// <summary>
    /// A longer request is parsed where it does not delay small ones, and only a few of them at a time.
    /// </summary>
    protected virtual long MaxInlineLength => long.MaxValue;

    /// <summary>A longer request is bulk work, and is parsed in one of the <see cref="Turns"/>.</summary>
    protected virtual long MaxLengthWithoutTurn => long.MaxValue;

    /// <summary>What an empty body means in a call that takes one message.</summary>
    protected abstract Incoming<T> Missing { get; }

    /// <summary>The refusal of a second message in such a call.</summary>
    protected abstract GrpcStatus Surplus { get; }

    private static Incoming<T> NoRoom => new(null, new(
        GrpcStatusCode.ResourceExhausted,
        "etcdserver: too many large requests are arriving at once, so this one was not executed; retry it, and send fewer at a time"));

    public override ValueTask<Incoming<T>> ReadAsync(CancellationToken cancellationToken) => ReadAsync(isLast: false, cancellationToken);

    public override ValueTask<Incoming<T>> ReadOnlyMessageAsync(CancellationToken cancellationToken) =>
        ReadAsync(isLast: true, cancellationToken);

    public override void KeepPipeline(long bytes) => share.KeepPipeline(bytes);

    public override void KeepWatches(long bytes) => share.KeepWatches(bytes);

    /// <summary>Takes a message off the front of the buffer. Returns null if it needs more bytes, and these may still come.</summary>
    protected abstract Incoming<T>? Take(ref ReadOnlySequence<byte> buffer, bool isAll);

    private async ValueTask<Incoming<T>> ReadAsync(bool isLast, CancellationToken cancellationToken)
    {
        (Incoming<T>? taken, long length) = await TakeAsync(cancellationToken);
        while (taken is null && length == 0) (taken, length) = await TakeAsync(cancellationToken);
        (Incoming<T> incoming, length) = taken is { } whole ? (whole, length) : await ReadRestAsync(length, cancellationToken);
        if (incoming.Message is not null) share.KeepMessage(length, incoming.Parts);
        if (!isLast || incoming.Refusal is not null) return incoming;
        if (incoming.Message is null) return Missing;

        WaitingMessage? counted = null;
        if (!WaitingMessage.TryCount(call, length, ref counted)) return NoRoom;
        using WaitingMessage? waiting = counted;
        Incoming<T> next = await ReadAsync(isLast: false, cancellationToken);
        return next == Incoming<T>.End ? incoming : new(null, next.Refusal ?? Surplus);
    }

    /// <param name="length">How much of the message has arrived.</param>
    private async ValueTask<(Incoming<T> Incoming, long Length)> ReadRestAsync(long length, CancellationToken cancellationToken)
    {
        WaitingMessage? waiting = null;
        try
        {
            return (await SlowMessage.EndAsync<T>(ReadOnAsync, TimeProvider.System, cancellationToken), length);
        }
        finally
        {
            waiting?.Dispose();
        }

        async ValueTask<Incoming<T>> ReadOnAsync(CancellationToken late)
        {
            while (true)
            {
                if (!WaitingMessage.TryCount(call, length, ref waiting)) return NoRoom;
                (Incoming<T>? taken, length) = await TakeAsync(late);
                if (taken is { } whole) return whole;
            }
        }
    }

    private async ValueTask<(Incoming<T>? Taken, ReadOnlySequence<byte> Unread)> TakeLargeAsync(
        ReadOnlySequence<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            return await ScanRunner.Background.RunAsync(isCostly: true, () => (Take(ref buffer, isAll: true), buffer), cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // Kestrel reads the next request from the same pipe, and logs an exception if this read is still open.
            body.AdvanceTo(buffer.End);
            throw;
        }
    }

    /// <summary>Returns a message with its length, or null with the length of its beginning.</summary>
    private async ValueTask<(Incoming<T>? Taken, long Length)> TakeAsync(CancellationToken cancellationToken)
    {
        try
        {
            ReadResult read = await body.ReadAsync(cancellationToken);
            ReadOnlySequence<byte> rest = read.Buffer;
            if (read.IsCompleted && rest.Length > MaxLengthWithoutTurn) await Turns.Messages;
            Incoming<T>? taken;
            if (read.IsCompleted && rest.Length > MaxInlineLength) (taken, rest) = await TakeLargeAsync(rest, cancellationToken);
            else taken = Take(ref rest, read.IsCompleted);
            long length = taken is null ? rest.Length : read.Buffer.Length - rest.Length;
            if (taken is null) body.AdvanceTo(rest.Start, rest.End);
            else body.AdvanceTo(taken.Value.Message is null ? rest.End : rest.Start);
            return (taken, length);
        }
        catch (IOException)
        {
            // When a client resets a call or breaks its body off, each use of the body can fail before Kestrel cancels the call.
            throw new ClientGoneException();
        }
    }
}
