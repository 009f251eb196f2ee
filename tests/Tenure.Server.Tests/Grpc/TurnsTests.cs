using Microsoft.Extensions.Time.Testing;
using Tenure.Server.Responses;

namespace Tenure.Server.Tests.Grpc;

/// <summary>A queue stands in for the thread pool, and each step of work moves the clock.</summary>
public sealed class TurnsTests
{
    private readonly Queue<IThreadPoolWorkItem> _pool = new();
    private readonly FakeTimeProvider _clock = new();
    private readonly List<int> _steps = [];
    private bool _isPoolIdle;

    private Turns Queue => field ??= new(maxWorkers: 2, _clock, () => _isPoolIdle, _pool.Enqueue);

    [Fact]
    public void A_renewal_waits_for_one_round_of_each_worker_however_much_bulk_work_there_is()
    {
        Task[] calls = [.. Enumerable.Range(0, 1000).Select(WorkAsync)];

        _pool.Count.ShouldBe(2);
        _pool.Dequeue().Execute();
        _steps.Count.ShouldBe((int)(Turns.RoundLength / Turns.TurnLength));

        RunPool();
        calls.ShouldAllBe(call => call.IsCompletedSuccessfully);
    }

    [Fact]
    public void Calls_alternate_and_workers_start_again_after_they_ran_out_of_work()
    {
        for (int i = 0; i < 3; i++)
        {
            _steps.Clear();
            _ = WorkAsync(1);
            _ = WorkAsync(2);
            RunPool();

            _steps.ShouldBe([1, 2, 1, 2]);
        }
    }

    [Fact]
    public void Nobody_waits_while_the_pool_is_idle()
    {
        _isPoolIdle = true;

        WorkAsync(1).IsCompletedSuccessfully.ShouldBeTrue();
    }

    [Fact]
    public void A_turn_runs_as_the_caller_that_waited_for_it()
    {
        AsyncLocal<int> caller = new();
        _ = CallAsync(1);
        _ = CallAsync(2);
        RunPool();

        _steps.ShouldBe([1, 2]);

        async Task CallAsync(int number)
        {
            caller.Value = number;
            await Queue;
            _steps.Add(caller.Value);
        }
    }

    private void RunPool()
    {
        while (_pool.TryDequeue(out IThreadPoolWorkItem? worker)) worker.Execute();
    }

    private async Task WorkAsync(int call)
    {
        for (int step = 0; step < 2; step++)
        {
            await Queue;
            _steps.Add(call);
            _clock.Advance(Turns.TurnLength);
        }
    }
}
