using System.Collections.Concurrent;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>
/// Runs an application's migration and ticks. The first host meets the faults. After a takeover, a stop or a
/// deposition, a second host runs the same tick.
/// </summary>
internal sealed class JobTrial
{
    private const int MaxNotes = 100;

    private readonly ConcurrentQueue<string> _notes = [];
    private readonly TaskCompletionSource _successorLeads = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _formerHasEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly JobHost _first;
    private readonly JobHost _successor;
    private int _memos;

    private JobTrial(JobApplication job, Lane lane)
    {
        Job = job;
        Lane = lane;
        Number = lane.BeginTrial();
        Tables = new(lane, Place.Main, Number);
        Oracle = new(job, lane, Number);
        _first = new(this, isSuccessor: false);
        _successor = new(this, isSuccessor: true);
    }

    public JobApplication Job { get; }

    public Lane Lane { get; }

    public int Number { get; }

    public Tables Tables { get; }

    public Oracle Oracle { get; }

    public List<Attempt> Attempts { get; } = [];

    public HashSet<Statement> UsedFaults { get; } = new(ReferenceEqualityComparer.Instance);

    /// <summary>The successor has its own record of the job, so it can only continue the first tick.</summary>
    public bool IsInFirstTick { get; private set; } = true;

    public ConcurrentQueue<(string Check, string Detail)> Violations { get; } = [];

    public string? FailedCheck => Violations.FirstOrDefault().Check;

    public static async Task<JobTrial> RunAsync(JobApplication job, Lane lane)
    {
        JobTrial trial = new(job, lane);
        if (await Record.ExceptionAsync(trial.RunAsync) is { } exception) trial.Report("stalled", $"{exception}");
        return trial;
    }

    /// <summary>Returns when the successor's job has been called, and so could have read.</summary>
    public async Task StartSuccessorAsync()
    {
        if (!_successorLeads.Task.IsCompleted) await _successor.StartAsync();
        await _successorLeads.Task;
    }

    /// <summary>The successor writes last, because its stored tick would hide a fence that was not raised.</summary>
    public Task WaitForFormerAsync()
    {
        _successorLeads.TrySetResult();
        return _formerHasEnded.Task;
    }

    public int NextMemo() => ++_memos;

    public void Report(string check, string detail) => Violations.Enqueue((check, detail));

    public void Note(string text)
    {
        if (_notes.Count < MaxNotes) _notes.Enqueue(text);
    }

    public override string ToString() => string.Join('\n', [Job, .. _notes, "", .. Violations]);

    private async Task RunAsync()
    {
        if (Job.Deployment is { } deployment) await deployment.RunAsync(this);
        if (await Oracle.AfterAsync(1) is null) return;
        await Tables.ResetAsync();
        JobJudge judge = new(this, await Tables.ReadAsync());
        await using (_first)
        await using (_successor)
            await PlayAsync().WaitAsync(Eventually.Deadline);
        await judge.CheckAsync();
    }

    private async Task PlayAsync()
    {
        JobHost host = _first;
        await host.StartAsync();
        await FinishTickAsync(host);
        if (host.IsRetired)
        {
            await host.StopAsync();
            _formerHasEnded.SetResult();
            await StartSuccessorAsync();
            host = _successor;
            await FinishTickAsync(host);
        }

        IsInFirstTick = false;
        if (Job.Sequel is Sequel.NextTick or Sequel.NextTickAndRerun) await RunTickAsync(host, past: null);
        if (Job.Sequel is Sequel.Rerun or Sequel.NextTickAndRerun) await RunTickAsync(host, Attempts[0].Tick);

        // The first rerun may have had the tick's effect, and a later tick has the position.
        if (Job.Sequel == Sequel.NextTickAndRerun) await RunTickAsync(host, Attempts[0].Tick);
    }

    private async Task RunTickAsync(JobHost host, Tick? past)
    {
        await host.RequestTickAsync(past);
        await FinishTickAsync(host);
    }

    private async Task FinishTickAsync(JobHost host)
    {
        for (int left = Job.Attempts; left > 0; left--)
        {
            Attempt attempt = await host.NextAttemptAsync();
            Attempts.Add(attempt);
            if (attempt.HasSucceeded || attempt.IsLastOfHost) return;
            if (!attempt.IsFinal) continue;
            if (left > 1 && !attempt.MustBeRefused) Report("attempts", $"{attempt} was the last, although nothing had to be refused.");
            return;
        }
    }
}
