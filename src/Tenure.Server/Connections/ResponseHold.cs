using System.IO.Pipelines;
using Google.Protobuf;
using Tenure.Server.Responses;

namespace Tenure.Server.Connections;

/// <summary>
/// What one call holds while it sends a long response or a series of them: memory for one part, and an old root of the
/// store. <see cref="ResponseMemory"/> limits both for all calls together.
/// </summary>
internal sealed class ResponseHold(ClientConnection client)
{
    /// <summary>
    /// A longer response is written in parts of this length. The next follows when the connection has taken one.
    /// </summary>
    public const int PartLength = 64 << 10;

    /// <summary>A part ends with the step that fills it, and the enumerators need memory too.</summary>
    private const int PartBytes = PartLength + (2 * ProtobufSteps.StepLength);

    private long _blockedSince;

    public ClientConnection Client => client;

    /// <summary>
    /// Whether the call sends a series of messages from one root, so that this hold lasts until it is released.
    /// </summary>
    public bool IsSeries { get; private set; }

    /// <summary>
    /// Whether the series has reserved no memory, like that of a stream of watches. While such a stream waits, each of its
    /// watches keeps the root that woke it.
    /// </summary>
    public bool KeepsLaterRoots { get; private set; }

    /// <summary>Whether only a part of a message was sent. Nothing else may follow it in the body.</summary>
    public bool IsInsideMessage { get; private set; }

    /// <summary>Since which timestamp the call has been waiting for its client; 0 if it is not waiting.</summary>
    public long BlockedSince => Volatile.Read(ref _blockedSince);

    /// <summary>
    /// The call's entry in the <see cref="ResponseMemory"/>; null while it holds nothing that counts.
    /// </summary>
    public ResponseMemory.Entry? Entry { get; set; }

    private ResponseMemory Memory => client.All.Responses;

    /// <inheritdoc cref="Grpc.ResponseStream{T}.BeginSeriesAsync"/>
    public ValueTask BeginSeriesAsync(long bytes, CancellationToken cancellationToken)
    {
        IsSeries = true;
        KeepsLaterRoots = bytes == 0;
        return bytes > 0 ? Memory.ReserveAsync(this, PartBytes + bytes, cancellationToken) : ValueTask.CompletedTask;
    }

    public void Release()
    {
        IsSeries = false;
        if (Entry is not null) Memory.Release(this);
    }

    /// <summary>Sends a message in parts.</summary>
    /// <param name="steps">Writes the message to <paramref name="body"/>.</param>
    public async ValueTask SendAsync(IMessage message, IEnumerable<int> steps, PipeWriter body, CancellationToken cancellationToken)
    {
        LazyMessage? lazy = message as LazyMessage;
        try
        {
            await Memory.ReserveAsync(this, PartBytes + (lazy?.SortBytes ?? 0), cancellationToken);
            using IEnumerator<int> remaining = steps.GetEnumerator();
            Func<bool> writePart = () => WritePart(remaining);
            bool isCostly = lazy?.IsCostly == true;
            bool isWatchBacklog = KeepsLaterRoots && lazy is not null;
            IsInsideMessage = true;
            while (IsInsideMessage)
            {
                if (!isCostly) await (isWatchBacklog ? Turns.Backlogs : Turns.Messages);
                IsInsideMessage = await ScanRunner.Background.RunAsync(isCostly, writePart, cancellationToken);
                await WaitForClientAsync(WaitingMessage.SentAsync(null, body, unwritten: null, cancellationToken));
            }
        }
        finally
        {
            if (!IsSeries) Release();
        }
    }

    /// <summary>Waits for a flush. From the first one that has to wait, the call's root counts.</summary>
    public async ValueTask WaitForClientAsync(ValueTask flush)
    {
        if (!flush.IsCompleted) Volatile.Write(ref _blockedSince, Memory.Block(this));
        await flush;
        Volatile.Write(ref _blockedSince, 0);
    }

    /// <summary>Returns whether there is more.</summary>
    private static bool WritePart(IEnumerator<int> steps)
    {
        for (int length = 0; length < PartLength; length += steps.Current)
        {
            if (!steps.MoveNext()) return false;
        }

        return true;
    }
}
