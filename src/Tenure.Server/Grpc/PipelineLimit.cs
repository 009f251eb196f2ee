namespace Tenure.Server.Grpc;

/// <summary>
/// Counts the running requests of all streams of one method. At the limit, a stream starts a request only if it has no
/// other one. So many busy streams slow down, and do not overflow the node's queues, which would end them.
/// </summary>
internal sealed class PipelineLimit
{
    private const int MaxRunning = 8192;

    private int _running;

    public bool HasRoom => Volatile.Read(ref _running) < MaxRunning;

    public async Task<T> CountAsync<T>(ValueTask<T> request)
    {
        Interlocked.Increment(ref _running);
        try
        {
            return await request;
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }
}
