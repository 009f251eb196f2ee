namespace Tenure.Server.Connections;

/// <summary>
/// Counts the memory that one call keeps beyond <see cref="CallMemory.OfCall"/>: large headers, its last message, its
/// pipelined requests, and its watches. All of it counts for the call's connection until the call ends.
/// </summary>
internal sealed class CallShare(ClientConnection client)
{
    /// <summary>Usual headers, and a short message, are part of what each call costs anyway.</summary>
    public const int Usual = 1024;

    /// <summary>What one part of a message costs as an object, however short it was.</summary>
    private const int OfPart = 128;

    /// <summary>A stream may finish a read while its call ends.</summary>
    private readonly Lock _gate = new();

    private long _headers;
    private long _message;
    private long _pipeline;
    private long _watches;
    private bool _hasEnded;

    /// <inheritdoc cref="ClientConnection.Keep" path="/exception"/>
    public void KeepHeaders(long size)
    {
        client.CountMessage();
        Keep(ref _headers, Unusual(size));
    }

    /// <summary>
    /// A message takes the place of the one before. The copy of a write for the log counts as a proposal.
    /// </summary>
    /// <inheritdoc cref="ClientConnection.Keep" path="/exception"/>
    public void KeepMessage(long length, int parts)
    {
        client.CountMessage();
        Keep(ref _message, Unusual(SizeOf(length, parts)));
    }

    /// <inheritdoc cref="ClientConnection.Keep" path="/exception"/>
    public void KeepWatches(long bytes) => Keep(ref _watches, bytes);

    /// <inheritdoc cref="ClientConnection.Keep" path="/exception"/>
    public void KeepPipeline(long bytes) => Keep(ref _pipeline, bytes);

    /// <summary>The memory of a parsed message.</summary>
    public static long SizeOf(long length, int parts) => length + ((long)OfPart * parts);

    public void End()
    {
        long kept;
        lock (_gate) (kept, _hasEnded) = (_headers + _message + _pipeline + _watches, true);
        if (kept > 0) client.Keep(-kept);
    }

    private static long Unusual(long bytes) => bytes > Usual ? bytes : 0;

    private void Keep(ref long part, long bytes)
    {
        long more;
        lock (_gate)
        {
            if (_hasEnded) return;
            (more, part) = (bytes - part, bytes);
        }

        if (more != 0) client.Keep(more);
    }
}
