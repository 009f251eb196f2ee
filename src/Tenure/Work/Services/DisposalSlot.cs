namespace Tenure;

/// <summary>
/// A transient service that represents, in a scope of the container, a service which a <see cref="WorkScope"/> has created. So
/// the container disposes of the services of both in one order.
/// </summary>
internal sealed class DisposalSlot : IDisposable, IAsyncDisposable
{
    private object? _service;

    /// <summary>Receives the exception of an asynchronous disposal, at which the container would skip its other services.</summary>
    public Action<Exception>? Failed { get; set; }

    public void Fill(object service) => _service = service;

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _service, null) is not { } service) return;
        (service as IDisposable ?? throw new InvalidOperationException(
            $"{service.GetType().DisplayName()} has only DisposeAsync, so dispose of its scope with DisposeAsync.")).Dispose();
    }

    public ValueTask DisposeAsync() =>
        Interlocked.Exchange(ref _service, null) is { } service ? Disposal.RunAsync([service], Failed!) : default;
}
