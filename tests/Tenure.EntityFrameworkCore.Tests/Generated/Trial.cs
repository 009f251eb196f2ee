using System.Collections.Concurrent;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>
/// Runs an application's work twice. The first run meets the faults. The next run has none, and must succeed: in a
/// second host after a takeover, and otherwise as the next leadership or attempt of the same host.
/// </summary>
internal sealed class Trial
{
    private const int MaxNotes = 200;

    private readonly ConcurrentQueue<string> _notes = [];
    private readonly TaskCompletionSource _takeover = NewSignal();
    private readonly TaskCompletionSource _firstHasEnded = NewSignal();
    private readonly TaskCompletionSource _nextHasRead = NewSignal();
    private readonly TaskCompletionSource _nextHasEnded = NewSignal();
    private readonly TaskCompletionSource _over = NewSignal();
    private int _runs;

    public Trial(Application application, Lane lane)
    {
        (Application, Lane, Number) = (application, lane, lane.BeginTrial());
        Judge = new(lane, Number);
    }

    public Application Application { get; }

    public Lane Lane { get; }

    /// <summary>Distinguishes this trial's rows from the others in the lane.</summary>
    public int Number { get; }

    public Judge Judge { get; }

    public bool IsTakenOver => _takeover.Task.IsCompleted;

    public async Task RunAsync()
    {
        Replica first = new(this, isSuccessor: false), successor = new(this, isSuccessor: true);
        await MustSucceedAsync(() => PlayAsync(first, successor).WaitAsync(2 * Eventually.Deadline));
        Task stopped = Task.WhenAll(first.StopAsync(), successor.StopAsync());
        _nextHasRead.TrySetResult();
        _over.SetResult();
        await MustSucceedAsync(() => stopped);
        await Judge.CheckAsync();
    }

    public Task TakeOverAsync(bool waits)
    {
        _takeover.TrySetResult();
        return waits ? _nextHasRead.Task : Task.CompletedTask;
    }

    public async Task WorkAsync(Func<Author, Run> create)
    {
        int number = Interlocked.Increment(ref _runs);
        if (number == 1) await RunFirstAsync(create(Author.First));
        if (number == 2) await RunNextAsync(create(Author.Next));
        await _over.Task;
    }

    public void Note(string text)
    {
        if (_notes.Count < MaxNotes) _notes.Enqueue(text);
    }

    public override string ToString() => string.Join('\n', [Application, "", .. _notes, "", .. Judge.Violations]);

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task PlayAsync(Replica first, Replica successor)
    {
        await first.StartAsync();
        await Task.WhenAny(_takeover.Task, _firstHasEnded.Task);
        if (IsTakenOver) await successor.StartAsync();
        await _nextHasEnded.Task;
    }

    private async Task RunFirstAsync(Run run)
    {
        await MustSucceedAsync(run.ExecuteAsync);
        // Without a takeover this run is still the rightful leader, whatever has happened to its connections.
        await (IsTakenOver ? _nextHasRead.Task : MustSucceedAsync(run.WriteAgainAsync));
        await run.RequestAsync(waits: true);
        _firstHasEnded.SetResult();
        if (!IsTakenOver) throw new InvalidOperationException("The first run is over.");
    }

    /// <summary>It writes only after the first run, because a write would hide a fence that the read has not raised.</summary>
    private async Task RunNextAsync(Run run)
    {
        await MustSucceedAsync(run.ReadFirstAsync);
        _nextHasRead.TrySetResult();
        await _firstHasEnded.Task;
        await MustSucceedAsync(run.ExecuteAsync);
        if (!IsTakenOver) await run.RequestAsync(waits: true);
        _nextHasEnded.SetResult();
    }

    private async Task MustSucceedAsync(Func<Task> action)
    {
        if (await Record.ExceptionAsync(action) is { } exception) Judge.Report("locked-out", exception.ToString());
    }
}
