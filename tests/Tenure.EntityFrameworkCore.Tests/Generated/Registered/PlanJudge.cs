namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>Compares the database after each attempt with that after the same program without Tenure.</summary>
/// <param name="ownError">The error of an item that the program does not catch.</param>
internal sealed class PlanJudge(PlanTrial trial, Snapshot unfenced, Exception? ownError)
{
    private static readonly Snapshot Nothing = new([], []);

    private readonly Plan _plan = trial.Plan;
    private readonly Attempt[] _attempts = [.. trial.Attempts];

    public void Check(Snapshot end)
    {
        foreach (Attempt attempt in _attempts)
        {
            if (attempt.AtTakeover is { } seen && !attempt.AtEnd!.HasRowsOf(seen))
                Report("stale-write", attempt, $"has committed as a former leader: {attempt.AtEnd.DifferenceFrom(seen)}");
            if (_plan.IsAtomic) CheckAtomic(attempt);
        }

        if (!_plan.IsAtomic) CheckPlain();
        CheckMemos(end);
        Attempt last = _attempts[^1];
        if (!end.HasRowsOf(last.AtEnd!)) Report("late-write", last, $"was followed by {end.DifferenceFrom(last.AtEnd!)}");
        if (_attempts.All(attempt => attempt is { IsDisturbed: true, IsCancelled: false, Error: not null }) && !IsRefusal(last.Error))
            Report("no-retry", last, "had a fault, and was the last");
    }

    /// <summary>The refusal of an atomic run says what to use instead.</summary>
    public static bool IsRefusal(Exception? error, bool isSeed) => error is InvalidOperationException
        && (error.Message.Contains(isSeed ? "RunAtStartup" : "AddJob", StringComparison.Ordinal)
            || error.Message.Contains("Leadership.Suppress", StringComparison.Ordinal)
            || error.Message.Contains("ChangeTracker.Clear", StringComparison.Ordinal));

    private bool IsRefusal(Exception? error) => IsRefusal(error, _plan.Kind == Kind.Seed);

    /// <summary>A write beside the fence may land although its atomic job fails, and a successor cannot know of that.</summary>
    private void CheckMemos(Snapshot end)
    {
        foreach (Attempt attempt in _attempts.Where(attempt => attempt.Execution.DeliberateMemos.Except(attempt.AtEnd!.Memos).Any()))
            Report("suppressed-write", attempt, "has lost a memo");

        Attempt first = _attempts[0];
        bool isComplete = _attempts.All(attempt => !attempt.IsDisturbed) && (!_plan.IsAtomic || first.Error is null);
        if (isComplete && !first.AtEnd!.Memos.SequenceEqual(unfenced.Memos))
            Report("parity", first, $"has the memos [{string.Join(", ", first.AtEnd.Memos)}] for [{string.Join(", ", unfenced.Memos)}]");

        bool hasSuccessor = _plan.Kind == Kind.Seed || _attempts.Any(attempt => attempt.IsDeposed || attempt.AtTakeover is not null);
        if (_plan.IsAtomic && !hasSuccessor && end.Memos.Where(memo => memo > 0).CountBy(memo => memo).Any(each => each.Value > 1))
            Report("repeated-write", _attempts[^1], $"has the memos [{string.Join(", ", end.Memos)}]");
    }

    private void CheckAtomic(Attempt attempt)
    {
        Snapshot end = attempt.AtEnd!;

        // A seed's successor finds what the first attempt has committed.
        bool mayDiffer = MayDifferWithoutTenure(attempt)
            || _attempts.Any(each => each.Error is null && MayDifferWithoutTenure(each) && end.HasRowsOf(each.AtEnd!));
        bool isWhole = mayDiffer || (ownError is null && end.HasRowsOf(unfenced));
        if (attempt.AtCancellation is { } seen && !end.HasRowsOf(seen) && attempt.AtTakeover is null)
            Report("cancelled-commit", attempt, $"has {end.DifferenceFrom(seen)}");
        if (attempt.Error is null ? !isWhole : !isWhole && !end.HasRowsOf(Nothing))
            Report("whole-effect", attempt, $"has {end.DifferenceFrom(unfenced)}");
        IReadOnlyDictionary<Cause, bool> causes = attempt.Execution.Causes;
        if (attempt.Error is null && causes.Values.Contains(true)) Report("not-refused", attempt, $"had {string.Join(", ", causes.Keys)}");
        if (attempt.IsDisturbed || attempt.Error is not { } error) return;

        if (attempt == _attempts[0] && !end.HasRowsOf(Nothing)) Report("whole-effect", attempt, "has committed");
        if (IsRefusal(error) ? causes.Count == 0 : error.GetType() != ownError?.GetType() || !ItemException.IsOwn(error))
            Report(causes.Count == 0 ? "locked-out" : "unclear-refusal", attempt, $"had [{string.Join(", ", causes.Keys)}]: {error}");
    }

    /// <summary>The oracle has run without faults. With these, the program itself chooses another result.</summary>
    private bool MayDifferWithoutTenure(Attempt attempt)
    {
        // The transaction survives the loss of another connection, so a program that catches that error skips an item.
        bool mayHaveSkipped = attempt.Execution.HiddenError is not null
            && (_plan.Has(SideLeaves.Marker) || _plan.Has(Leaves.QueryVault().Text))
            && (_plan.Has($"{Delivery.LoseRequest}") || _plan.Has($"{Delivery.LoseResponse}"));
        // A callback keeps its context's strategy, whose retry after the program's own error finds the changes of the first try.
        bool mayHaveRetried = attempt is { Error: null, Execution.HasRetriedInCallback: true } && _plan.Has(Mishaps.Transient().Text);
        return attempt.IsDisturbed && (mayHaveSkipped || mayHaveRetried);
    }

    private void CheckPlain()
    {
        foreach (Attempt attempt in _attempts.Where(attempt => !attempt.IsDisturbed))
        {
            if ((attempt.Execution.HiddenError ?? attempt.Error) is { } error && !ItemException.IsOwn(error))
                Report("locked-out", attempt, $"had no fault: {error}");
        }

        // Without Tenure too, a strategy repeats a save whose response was lost, and a caught fault skips an item.
        bool isRepeatable = _plan.IsRepeatable && !(_plan.Setup.Retries && _plan.Has($"{Delivery.LoseResponse}"))
            && _attempts.All(attempt => attempt.Execution.HiddenError is null);
        bool hadFault = _attempts.Any(attempt => attempt.IsDisturbed);
        if (hadFault && !isRepeatable) return;
        foreach (Attempt attempt in _attempts)
        {
            if (attempt.AtTakeover is not null || attempt is { IsDisturbed: true, Error: not null }) continue;
            if (!attempt.AtEnd!.HasRowsOf(unfenced))
                Report(hadFault ? "repetition" : "parity", attempt, $"has {attempt.AtEnd.DifferenceFrom(unfenced)}");
            if (attempt.Error?.GetType() != ownError?.GetType()) Report("parity", attempt, $"has {attempt.Error} for {ownError}");
        }
    }

    private void Report(string check, Attempt attempt, string detail) =>
        trial.Report(check, $"{attempt}, which {(attempt.Error is null ? "returned" : "failed")}, {detail}");
}
