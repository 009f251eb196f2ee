using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Tenure.Server.Connections;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Grpc;

/// <summary>
/// Reads messages from the body of a request. Nothing is read in advance. An unread message stays in Kestrel's buffer, which
/// has the size of the flow-control window. Further ones stay at the client.
/// </summary>
internal abstract class BodyRequestStream<T>(PipeReader body, IFeatureCollection call, CallShare share) : RequestStream<T>
    where T : class
{
    /// <summary>What an empty body means in a call that takes one message.</summary>
    protected abstract Incoming<T> Missing { get; }

    /// <summary>The refusal of a second message in such a call.</summary>
    protected abstract GrpcStatus Surplus { get; }

    public override ValueTask<Incoming<T>> ReadAsync(CancellationToken cancellation) => ReadAsync(isLast: false, cancellation);

    public override ValueTask<Incoming<T>> ReadOnlyMessageAsync(CancellationToken cancellation) => ReadAsync(isLast: true, cancellation);

    public override void KeepWatches(long bytes) => share.KeepWatches(bytes);

    /// <summary>Takes a message off the front of the buffer. Returns null if it needs more bytes, and these may still come.</summary>
    protected abstract Incoming<T>? Take(ref ReadOnlySequence<byte> buffer, bool isAll);

    private async ValueTask<Incoming<T>> ReadAsync(bool isLast, CancellationToken cancellation)
    {
        (Incoming<T>? taken, long length) = await TakeAsync(cancellation);
        while (taken is null && length == 0) (taken, length) = await TakeAsync(cancellation);
        (Incoming<T> incoming, length) = taken is { } whole ? (whole, length) : await ReadRestAsync(length, cancellation);
        if (incoming.Message is not null) share.KeepMessage(length, incoming.Parts);
        if (!isLast || incoming.Refusal is not null) return incoming;
        if (incoming.Message is null) return Missing;

        using WaitingMessage? waiting = WaitingMessage.Count(call, length);
        Incoming<T> next = await ReadAsync(isLast: false, cancellation);
        return next == Incoming<T>.End ? incoming : new(null, next.Refusal ?? Surplus);
    }

    /// <param name="length">How much of the message has arrived.</param>
    private async ValueTask<(Incoming<T> Incoming, long Length)> ReadRestAsync(long length, CancellationToken cancellation)
    {
        WaitingMessage? waiting = null;
        try
        {
            return (await SlowMessage.EndAsync<T>(ReadOnAsync, TimeProvider.System, cancellation), length);
        }
        finally
        {
            waiting?.Dispose();
        }

        async ValueTask<Incoming<T>> ReadOnAsync(CancellationToken late)
        {
            while (true)
            {
                waiting = WaitingMessage.Count(call, length, waiting);
                (Incoming<T>? taken, length) = await TakeAsync(late);
                if (taken is { } whole) return whole;
            }
        }
    }

    /// <summary>Returns a message with its length, or null with the length of its beginning.</summary>
    private async ValueTask<(Incoming<T>? Taken, long Length)> TakeAsync(CancellationToken cancellation)
    {
        try
        {
            ReadResult read = await body.ReadAsync(cancellation);
            ReadOnlySequence<byte> rest = read.Buffer;
            Incoming<T>? taken = Take(ref rest, read.IsCompleted);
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
