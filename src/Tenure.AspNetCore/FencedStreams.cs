using Grpc.Core;

namespace Tenure.AspNetCore;

/// <summary>
/// The messages of a streaming call to the service. The fence may refuse the token between two of them.
/// </summary>
internal sealed class FencedRequests<T>(IClientStreamWriter<T> stream, FencingTokenInterceptor interceptor) : IClientStreamWriter<T>
{
    public WriteOptions? WriteOptions { get => stream.WriteOptions; set => stream.WriteOptions = value; }

    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    public Task WriteAsync(T message, CancellationToken cancellationToken) =>
        interceptor.TranslateAsync(DoneAsync(stream.WriteAsync(message, cancellationToken)));

    public Task CompleteAsync() => stream.CompleteAsync();

    private static async Task<bool> DoneAsync(Task task)
    {
        CallerContext.Leave();
        await task;
        return true;
    }
}

/// <summary>
/// The messages of a streaming call from the service. The last one may be followed by the fence's refusal.
/// </summary>
internal sealed class FencedResponses<T>(IAsyncStreamReader<T> stream, FencingTokenInterceptor interceptor) : IAsyncStreamReader<T>
{
    public T Current => stream.Current;

    public Task<bool> MoveNext(CancellationToken cancellationToken) => interceptor.TranslateAsync(stream.MoveNext(cancellationToken));
}
