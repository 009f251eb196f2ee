namespace Tenure;

/// <summary>A token that is cancelled after a timeout, or with the caller's token.</summary>
internal sealed class TimeoutScope : IDisposable
{
    private readonly CancellationTokenSource _timeout;
    private readonly CancellationTokenSource _linked;

    public TimeoutScope(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        _timeout = new CancellationTokenSource(timeout, time);
        _linked = CancellationTokenSource.CreateLinkedTokenSource(_timeout.Token, cancellationToken);
        Token = _linked.Token;
    }

    public CancellationToken Token { get; }

    /// <summary>Whether the time is over. The caller may have cancelled too.</summary>
    public bool IsExpired => _timeout.IsCancellationRequested;

    public void Dispose()
    {
        _linked.Dispose();
        _timeout.Dispose();
    }
}
