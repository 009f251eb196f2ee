namespace Tenure;

/// <summary>
/// The cancellation token of a <see cref="WorkRun"/>. A loss of the leadership cancels it at once. After a stop or a handover,
/// the work may first go on for its time to finish, as long as the lease protects it.
/// </summary>
internal sealed class WorkCancellation : IDisposable
{
    // Never disposed of: that would drop the callbacks which have not run yet.
    private readonly CancellationTokenSource _source = new();
    private readonly ElectionContext _context;
    private readonly Leadership _leadership;
    private readonly TimeSpan? _finishTime;
    private readonly Action? _cancelling;
    private readonly CancellationTokenRegistration _lost;
    private readonly CancellationTokenRegistration _stopped;

    /// <summary>Creates a token that only its owner cancels.</summary>
    public WorkCancellation(ElectionContext context, Leadership leadership)
    {
        _context = context;
        _leadership = leadership;
    }

    /// <param name="cancelling">Called before the work's own callbacks, which may block.</param>
    public WorkCancellation(
        ElectionContext context,
        Leadership leadership,
        TimeSpan? finishTime,
        Action cancelling,
        CancellationToken stopping)
        : this(context, leadership)
    {
        _finishTime = finishTime;
        _cancelling = cancelling;
        _lost = leadership.Lost.Register(OnLost);
        _stopped = stopping.Register(OnStop);
    }

    public CancellationToken Token => _source.Token;

    /// <summary>Work that watches <see cref="Leadership.Lost"/> itself can end before <see cref="Token"/> has followed it.</summary>
    public bool IsCancelled => Token.IsCancellationRequested || (!MayFinish && _leadership.Lost.IsCancellationRequested);

    private bool MayFinish => _finishTime is not null;

    private ElectionRuntime Runtime => _context.Runtime;

    public async Task CancelAsync()
    {
        _cancelling?.Invoke();
        try
        {
            await Runtime.CancelAsync(_source);
        }
        catch (Exception exception)
        {
            ReportCallback(exception);
        }
    }

    /// <summary>
    /// Cancels the work's token on this thread, within a callback of the loss. The release of the lease waits for the callbacks of the
    /// loss, and so also for those of the work's token.
    /// </summary>
    public void CancelInCallback()
    {
        _cancelling?.Invoke();
        try
        {
            _source.Cancel();
        }
        catch (AggregateException exception)
        {
            ReportCallback(exception);
        }
    }

    public void Dispose()
    {
        _stopped.Unregister();
        _lost.Unregister();
        _ = CancelAsync();
    }

    private void OnLost()
    {
        if (_leadership.LossReason == LossReason.HandedOver) OnStop();
        else CancelInCallback();
    }

    private void OnStop()
    {
        if (MayFinish) _ = Runtime.Run(LetFinishAsync);
        else CancelInCallback();
    }

    /// <summary>
    /// Logs a callback's exception, unless it only says that an object was disposed of. Work that has ended often leaves a callback for
    /// something that it has disposed of.
    /// </summary>
    private void ReportCallback(Exception exception)
    {
        IEnumerable<Exception> thrown = (exception as AggregateException)?.Flatten().InnerExceptions ?? [exception];
        if (thrown.All(each => each is ObjectDisposedException)) return;
        _context.Log.LostCallbackThrew(_context.Name, _leadership.Token.Number, exception);
    }

    /// <summary>
    /// Cancels the work when its time to finish is over, or shortly before the lease ends. After a handover, no signal announces the end
    /// of the lease, so the remaining time is checked.
    /// </summary>
    private async Task LetFinishAsync()
    {
        long began = Runtime.Time.GetTimestamp();
        while (!Token.IsCancellationRequested)
        {
            TimeSpan lease = _leadership.Left - (_context.Options.LeaseDuration / 10);
            TimeSpan finish = _finishTime!.Value - Runtime.Time.GetElapsedTime(began);
            TimeSpan left = finish.AtMost(lease);
            if (left.TotalMilliseconds < 1) break;
            await Runtime.TryDelayAsync(left, Token);
        }

        await CancelAsync();
    }
}
