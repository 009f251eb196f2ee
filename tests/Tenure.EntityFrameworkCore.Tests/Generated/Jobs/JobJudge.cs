using System.Data.Common;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Compares the database after each attempt with the oracle's, and with what Tenure has reported.</summary>
internal sealed class JobJudge(JobTrial trial, Snapshot initial)
{
    private readonly JobApplication _job = trial.Job;
    private readonly HashSet<DateTimeOffset> _doneTicks = [];
    private Snapshot _state = initial;
    private int _effects;

    public async Task CheckAsync()
    {
        foreach (Attempt attempt in trial.Attempts)
        {
            bool isDone = _job.HasTick && _doneTicks.Contains(attempt.Tick.Time);
            Snapshot? whole = isDone ? _state : await trial.Oracle.AfterAsync(_effects + 1);
            if (whole is null) return;
            Snapshot end = attempt.AtEnd.ShouldNotBeNull();
            if (attempt.MayBePartial)
            {
                CheckAfterEarlyCommit(attempt, whole);
                return;
            }

            CheckEffect(attempt, end, whole, isDone);
            CheckCutoffs(attempt, end);
            CheckSideWrites(attempt, end);
            CheckResult(attempt);
            _state = end;
        }

        foreach (IGrouping<JobHost, Attempt> attempts in trial.Attempts.GroupBy(attempt => attempt.Host))
            CheckWarnings([.. attempts.Key.Warnings], [.. attempts]);
        if (_job.Statements.Contains(Statements.AppendLog)) await CheckLogAsync();
    }

    /// <summary>A part of the effect may stay, but no attempt may call it a success, or add to it.</summary>
    private void CheckAfterEarlyCommit(Attempt first, Snapshot whole)
    {
        IEnumerable<Attempt> ofTick = trial.Attempts.SkipWhile(attempt => attempt != first)
            .TakeWhile(attempt => attempt.Tick.Time == first.Tick.Time);
        foreach (Attempt attempt in ofTick.Where(attempt => !attempt.AtEnd!.HasRowsOf(whole)))
        {
            if (attempt.HasSucceeded || !attempt.AtEnd!.HasRowsOf(first.AtEnd!))
                Report("whole-effect", attempt, "has continued after an early commit");
        }
    }

    private async Task CheckLogAsync()
    {
        SqlFence fence = new(trial.Attempts[0].Tick.Job);
        DbDataSource source = trial.Lane.Direct[Place.Main].Source;
        List<SqlLogEntry> log = [];
        while (await fence.ReadLogAsync(source, after: log.Count, maxCount: 100) is [_, ..] page) log.AddRange(page);
        int own = log.Count(entry => BitConverter.ToInt32(entry.Content.Span) == trial.Number);
        if (own != _effects) trial.Report("log", $"{_effects} effects have appended {own} entries.");
        if (log.Index().Any(entry => entry.Item.Number != entry.Index + 1)) trial.Report("log", "It has a gap.");
    }

    private void CheckEffect(Attempt attempt, Snapshot end, Snapshot whole, bool wasDone)
    {
        bool isAcknowledged = attempt.HasSucceeded || attempt.HasWorked is not null;
        if (!isAcknowledged && end.HasRowsOf(_state)) return;
        if (!end.HasRowsOf(whole))
            Report(wasDone ? "one-effect" : "whole-effect", attempt, $"has {end.DifferenceFrom(whole)}");
        if (wasDone && attempt.HasWorked == true) Report("one-effect", attempt, "did not find its tick done");
        if (wasDone) return;
        if (attempt is { HasWorked: false, IsDisturbed: false } && !end.HasRowsOf(_state))
            Report("one-effect", attempt, "has committed a tick that was reported as done");
        _doneTicks.Add(attempt.Tick.Time);
        _effects++;
    }

    private void CheckCutoffs(Attempt attempt, Snapshot end)
    {
        foreach ((string check, Snapshot cutoff) in attempt.Cutoffs)
        {
            if (!end.HasRowsOf(cutoff)) Report(check, attempt, $"has still committed {end.DifferenceFrom(cutoff)}");
        }

        if (attempt.AtLoss is not { } seen) return;
        IEnumerable<int> fenced = attempt.SideWrites.Where(write => write.IsFenced).Select(write => write.Number);
        if (!end.HasRowsOf(seen) || end.Memos.Except(seen.Memos).Intersect(fenced).Any())
            Report("stale-write", attempt, "has committed as a former leader");
    }

    private void CheckSideWrites(Attempt attempt, Snapshot end)
    {
        foreach (SideWrite write in attempt.SideWrites)
        {
            bool hasLanded = end.Memos.Contains(write.Number);
            if (hasLanded && _job.IsStrict && !write.IsExempt) Report("strict", attempt, $"has committed {write}");
            if (!hasLanded && write.HasReturned) Report("lost-write", attempt, $"has lost {write}");
        }
    }

    private void CheckResult(Attempt attempt)
    {
        if (attempt.HasSucceeded)
        {
            if (attempt.Cutoffs.Any(cutoff => cutoff.Check == "strict")) Report("strict", attempt, "hides a refusal");
            return;
        }

        if (attempt.MustBeRefused) return;
        if (!attempt.IsDisturbed) Report("locked-out", attempt, $"had no fault: {attempt.Error}");
        bool retries = _job.Has(Habits.Retries) && _job.HasDelegateOfContext && !_job.Has(Traits.MayPreventRetry);
        if (retries && attempt.HasOneRetriableFault) Report("retry", attempt, $"had a clean state: {attempt.Error}");
    }

    private void CheckWarnings(string[] warnings, Attempt[] attempts)
    {
        int ofFaults = attempts.Any(attempt => attempt.IsDisturbed) ? warnings.Count(MayFollowFromFault) : 0;
        if (warnings.Length - ofFaults > ContextsOf(attempts.SelectMany(attempt => attempt.SideWrites)).Count())
            trial.Report("warning", $"Too many: {string.Join('\n', warnings)}");

        // Only a run that has reached its transaction shows that a write was beside one.
        IEnumerable<SideWrite> landed = attempts.Where(attempt => attempt.HasWorked is not null)
            .SelectMany(attempt => attempt.SideWrites).Where(write => write.HasReturned);
        foreach (string context in ContextsOf(landed))
        {
            if (!warnings.Any(warning => warning.Contains(context, StringComparison.Ordinal)))
                trial.Report("warning", $"None names {context}.");
        }
    }

    /// <summary>Strict fencing logs why it fails a run that hides an error, or that writes on after losing its transaction.</summary>
    private bool MayFollowFromFault(string warning)
    {
        if (warning.Contains("has not committed", StringComparison.Ordinal)) return _job.Has(Habits.IgnoresFailedCall);
        return _job is { IsStrict: true, CommitsOnDriver: true }
            && _job.Statements.Any(statement => statement.Text == JobFaults.Close.Text)
            && warning.Contains("outside its tick's transaction", StringComparison.Ordinal);
    }

    private static IEnumerable<string> ContextsOf(IEnumerable<SideWrite> writes) =>
        writes.Where(write => !write.IsExempt).Select(write => write.Context).Distinct();

    private void Report(string check, Attempt attempt, string detail) =>
        trial.Report(check, $"{attempt}, which {(attempt.HasSucceeded ? "succeeded" : "failed")}, {detail}");
}
