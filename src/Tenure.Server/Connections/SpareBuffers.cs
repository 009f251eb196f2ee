namespace Tenure.Server.Connections;

/// <summary>
/// Limits how many streams collect short messages beyond the buffer that each call has. That only saves work, so it has its
/// own small limit, and never costs another client its request or its connection. A stream without one flushes more often.
/// </summary>
internal sealed class SpareBuffers(long maxBytes)
{
    /// <summary>One frame of HTTP/2.</summary>
    public const int Bytes = 16 << 10;

    private long _free = maxBytes / Bytes;

    public bool TryBorrow()
    {
        if (Interlocked.Decrement(ref _free) >= 0) return true;
        Return();
        return false;
    }

    public void Return() => Interlocked.Increment(ref _free);
}
