namespace Tenure.Simulator.Tests.Stories;

/// <summary>What the application may expect of an instant.</summary>
internal enum Duty
{
    /// <summary>The schedule had it when it came.</summary>
    Owed,

    /// <summary>It was owed, and still waited when a schedule without it came.</summary>
    Displaced,

    /// <summary>The past tick of a new schedule, in a period that has had none.</summary>
    Substitute,

    /// <summary>It came in a pause.</summary>
    Paused,

    /// <summary>It came while the tenant had left.</summary>
    Absent,

    /// <summary>An operator's Run now.</summary>
    Manual,
}

/// <summary>A unit of the calendar, which must have one effect of an atomic job. A new schedule can give it two ticks.</summary>
internal sealed class Period
{
    public DateTime Start { get; init; }

    public List<KnownTick> Ticks { get; } = [];

    /// <summary>The tick whose run has first served it.</summary>
    public KnownTick? ServedBy { get; set; }

    /// <summary>Whether the user has ended it early, with <c>@never</c> or a schedule of another unit.</summary>
    public bool IsCutShort { get; set; }
}

/// <summary>A tick, and all that the application and its operator have done with it.</summary>
internal sealed class KnownTick(DateTime time, Duty duty, Period period)
{
    public DateTime Time => time;

    public Period Period => period;

    public Duty Duty { get; set; } = duty;

    /// <summary>Whether it may be left out, because the manual does not say on which side of a change it lies.</summary>
    public bool IsOptional { get; set; }

    /// <summary>Whether a replica has had the chance to run it.</summary>
    public bool IsDecided { get; set; }

    /// <summary>Whether the job has since had two schedules in a row without it.</summary>
    public bool IsOfForgottenSchedule { get; set; }

    public Call? LastCall { get; set; }

    /// <summary>The calls since it came, or since its last rerun began.</summary>
    public int Attempts { get; set; }

    public bool HasRun => LastCall is not null;

    public bool HasSucceeded => LastCall?.HasSucceeded == true;

    /// <summary>Whether the database has its effect. It then skips the tick.</summary>
    public bool IsCommitted { get; set; }

    /// <summary>Whether an operator has dismissed or cancelled it.</summary>
    public bool IsGivenUp { get; set; }

    /// <summary>Whether an operator has asked for a rerun that has not begun.</summary>
    public bool IsRequested { get; set; }

    public bool WasRequested { get; set; }

    /// <summary>Whether an operator has accepted a second effect.</summary>
    public bool HasConsent { get; set; }

    public override string ToString() => $"{Time:s} ({Duty})";
}

/// <summary>One call of the job's work.</summary>
internal sealed record Call(KnownTick Tick, DateTime Started, bool IsRerun)
{
    public DateTime? Ended { get; set; }

    public bool HasSucceeded { get; set; }

    /// <summary>Whether an operator has dismissed or cancelled its tick since.</summary>
    public bool IsAcknowledged { get; set; }
}
