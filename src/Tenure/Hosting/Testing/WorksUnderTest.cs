using System.Runtime.ExceptionServices;

namespace Tenure;

internal delegate Task WorkCall(WorkScope scope, CancellationToken lost);

/// <summary>Runs works together for a <see cref="WorkTester"/>. The first failure cancels the others, and is thrown at the end.</summary>
internal sealed class WorksUnderTest(HostedElection hosted, TestLeadership leader, WorkCall[] works, CancellationToken ending)
    : IEndPolicy, IDisposable
{
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(ending, leader.Leadership.Lost);
    private readonly TaskCompletionSource _haveAllBegun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _begun;
    private Exception? _failure;

    private string Name => leader.Leadership.Token.Scope;

    public async Task RunAsync()
    {
        Task all = RunInScopeAsync();
        TimeSpan limit = hosted.Election.Options.DrainTimeout;
        await all.WaitAsync(_stop.Token).SuppressThrowing();
        await all.WaitAsync(limit, CancellationToken.None).SuppressThrowing();
        if (_failure is not null) ExceptionDispatchInfo.Throw(_failure);
        if (!all.IsCompleted) throw new TimeoutException($"The work of '{Name}' has ignored its cancellation for {limit}.");
        await all;
    }

    /// <summary>It precedes the disposal, in which a hosted service waits for the end of those that have started after it.</summary>
    public Task OnEndedAsync(WorkOutcome outcome)
    {
        if (outcome is not (WorkOutcome.Failed or WorkOutcome.Refused)) return Task.CompletedTask;
        Interlocked.CompareExchange(ref _failure, outcome.Thrown, null);
        return _stop.IsCancellationRequested ? Task.CompletedTask : _stop.CancelAsync();
    }

    public void Dispose() => _stop.Dispose();

    private async Task RunInScopeAsync()
    {
        await using WorkScope root = hosted.WorkServices.CreateScope(new RunContext(leader.Leadership));
        await Task.WhenAll(works.Select(work => RunOneAsync(root, work)));
    }

    private async Task RunOneAsync(WorkScope root, WorkCall work)
    {
        using WorkRun run = new(hosted.Election, leader.Leadership, policy: null, finishTime: null, _stop.Token) { EndPolicy = this };
        await OnEndedAsync(await run.ExecuteAsync(root, StartAsync));

        // Otherwise, a test whose timer ends during a cold start would succeed without its work.
        if (ending.IsCancellationRequested && !run.HasStartedInTime)
            throw new InvalidOperationException($"The token was cancelled before the work of '{Name}' had started. Cancel it later.");

        async Task StartAsync(WorkScope services, CancellationToken lost)
        {
            // No work starts after the end of its lease, so all must have begun by then.
            if (Interlocked.Increment(ref _begun) == works.Length) _haveAllBegun.SetResult();
            await _haveAllBegun.Task;
            leader.OnStarting();
            await work(services, lost);
        }
    }
}
