namespace Tenure;

/// <summary>Passes a cancellation on to a driver that opens a connection.</summary>
/// <remarks>
/// During a TLS handshake, Oracle's driver for MySQL throws in the token's callback. That would fail whoever cancels, and on the
/// timer of a timeout, it would end the process.
/// </remarks>
internal sealed class OpenCancellation : IDisposable
{
    private readonly CancellationTokenSource _source = new();
    private readonly CancellationTokenRegistration _link;

    public OpenCancellation(CancellationToken cancellationToken) => _link = cancellationToken.Register(Cancel);

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        _link.Dispose();
        _source.Dispose();
    }

    private void Cancel()
    {
        try
        {
            _source.Cancel();
        }
        catch (AggregateException)
        {
            // The opening reports its own outcome.
        }
    }
}
