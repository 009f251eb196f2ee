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
            int effectsBefore = _effects;
            CheckEffect(attempt, end, whole, isDone);
            CheckCutoffs(attempt, end);
            CheckSideWrites(attempt, end, hasCommitted: _effects > effectsBefore);
            CheckResult(attempt);
            _state = end;
        }

        foreach (IGrouping<JobHost, Attempt> attempts in trial.Attempts.GroupBy(attempt => attempt.Host))
            CheckWarnings([.. attempts.Key.Warnings], [.. attempts]);
        if (_job.Statements.Contains(Statements.AppendLog)) await CheckLogAsync();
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
        IEnumerable<int> fenced = attempt.SideWrites.Where(write => !write.IsExempt || write.Joins).Select(write => write.Number);
        if (!end.HasRowsOf(seen) || end.Memos.Except(seen.Memos).Intersect(fenced).Any())
            Report("stale-write", attempt, "has committed as a former leader");
    }

    private void CheckSideWrites(Attempt attempt, Snapshot end, bool hasCommitted)
    {
        foreach (SideWrite write in attempt.SideWrites)
        {
            bool hasLanded = end.Memos.Contains(write.Number);
            bool isUndone = write.Joins && !hasCommitted;
            if (hasLanded && isUndone) Report("whole-effect", attempt, $"has committed {write} without its tick");
            if (!hasLanded && !isUndone && write.HasReturned) Report("lost-write", attempt, $"has lost {write}");
        }
    }

    private void CheckResult(Attempt attempt)
    {
        if (attempt.HasSucceeded && attempt.MustBeRefused) Report("refusal", attempt, "hides a refusal");
        if (attempt.HasSucceeded || attempt.MustBeRefused) return;
        if (!attempt.IsDisturbed) Report("locked-out", attempt, $"had no fault: {attempt.Error}");
        bool retries = _job.Has(Habits.Retries) && _job.Form == Form.ExecuteFenced && !_job.Has(Traits.MayPreventRetry);
        if (retries && attempt.HasOneRetriableFault) Report("retry", attempt, $"had a clean state: {attempt.Error}");
    }

    private void CheckWarnings(string[] warnings, Attempt[] attempts)
    {
        if (warnings.Length > ContextsOf(attempts.SelectMany(attempt => attempt.SideWrites)).Count())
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

    private static IEnumerable<string> ContextsOf(IEnumerable<SideWrite> writes) =>
        writes.Where(write => !write.IsExempt && !write.Joins).Select(write => write.Context).Distinct();

    private void Report(string check, Attempt attempt, string detail) =>
        trial.Report(check, $"{attempt}, which {(attempt.HasSucceeded ? "succeeded" : "failed")}, {detail}");
}
