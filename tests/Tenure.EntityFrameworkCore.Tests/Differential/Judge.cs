namespace Tenure.EntityFrameworkCore.Tests.Differential;

internal enum Verdict { Same, Refused, ListedDifference, KnownLimit, SilentDifference, ForeignError, UnexpectedRefusal, RefusalAfterDamage }

/// <summary>Compares the runs of one use with its run on a host without Tenure.</summary>
/// <param name="use">Its marks say what may differ.</param>
/// <param name="engine">The database.</param>
/// <param name="before">The rows before each run.</param>
/// <param name="baseline">The run without Tenure.</param>
internal sealed class Judge(Use use, Engines engine, string[] before, Outcome baseline)
{
    /// <summary>An atomic job that throws is rolled back as a whole, which is its purpose.</summary>
    public Outcome Expected(Mode mode) => mode == Mode.AtomicJob && baseline.Error is not null ? baseline with { Rows = before } : baseline;

    public Verdict Decide(Mode mode, Outcome actual)
    {
        Outcome expected = Expected(mode);
        if (actual.IsSameAs(expected)) return Verdict.Same;
        bool isRefused = Refusal.IsIn(actual.Error);
        if (isRefused && use.MayBeRefused(engine, mode) && IsUndamaged(mode, actual.Rows)) return Verdict.Refused;
        bool isLimit = use.Difference?.Reason is Reason.TypeTest or Reason.TransactionWrites;
        if ((isLimit ? mode != Mode.Request : mode == Mode.AtomicJob) && IsListed(expected, actual))
            return isLimit ? Verdict.KnownLimit : Verdict.ListedDifference;
        if (isRefused) return use.MayBeRefused(engine, mode) ? Verdict.RefusalAfterDamage : Verdict.UnexpectedRefusal;
        return actual.Error is null || actual.Result == expected.Result ? Verdict.SilentDifference : Verdict.ForeignError;
    }

    private bool IsListed(Outcome expected, Outcome actual) => use.Difference is var (_, engines, value)
        && engines.HasFlag(engine)
        && (value is null || actual.IsSameAs(expected with { Value = value }));

    /// <summary>Plain work keeps what it did before the refusal, so it may have some of the baseline's changes, but no other.</summary>
    private bool IsUndamaged(Mode mode, string[] rows) => mode == Mode.AtomicJob
        ? rows.SequenceEqual(before)
        : !rows.Except(before).Except(baseline.Rows).Any() && !before.Intersect(baseline.Rows).Except(rows).Any();
}
