namespace Tenure.Protocols.Schedules;

/// <summary>
/// How far a tenant's record has followed the pauses of its whole job (ADR 100). Those are in one record, and each replica copies them
/// into the tenants' records, so that all other rules know only one kind of pause.
/// </summary>
/// <param name="Version">The <see cref="ScheduleState.PauseVersion"/> of the whole job. An older one changes nothing.</param>
/// <param name="IsHeld">Whether the tenant is paused only because the whole job is.</param>
internal sealed record SharedPause(long Version, bool IsHeld)
{
    /// <summary>The key of the whole job's record. It has the format of a job's, and no ticks.</summary>
    public const string Key = "tenants";

    public static ScheduleState NewRecord(string expression, string timeZone, string set) => new(
        expression, timeZone, Token: 0, Cursor: 0, Next: null, Skipped: 0, RetryAt: null,
        IsPaused: false, ResumedAt: null, IsRequested: false, Runs: [])
    {
        Set = set,
        PauseVersion = 0,
    };

    /// <summary>Returns the same state if the tenant has nothing to follow. A pause of its own outlasts that of the job.</summary>
    public static ScheduleState Follow(ScheduleState tenant, ScheduleState? job)
    {
        if (job?.PauseVersion is not { } version || version <= (tenant.SharedPause?.Version ?? 0) || tenant.IsRemoved) return tenant;
        IReadOnlyList<PauseSpan> shared = Pauses.Of(job), stored = Pauses.Of(tenant);
        PauseSpan? open = stored.FirstOrDefault(pause => pause.To is null);
        bool wasHeld = tenant.SharedPause is { IsHeld: true };

        // If the backend has lost the pause that holds the tenant, its ticks must stay skipped.
        if (wasHeld && open is { From: var since } && !shared.Any(pause => pause.From <= since && !(pause.To < since)))
            shared = [.. shared.Select(pause => pause.From > since ? pause with { From = since } : pause)];
        if (wasHeld) open = null;
        IEnumerable<PauseSpan> ended = shared.Where(pause => Concerns(tenant, pause) && !(pause.From >= open?.From));
        bool isHeld = job.IsPaused && open is null;
        if (isHeld) open = shared.First(pause => pause.To is null);

        List<PauseSpan> pauses = [.. stored.Where(pause => pause.To is not null).Union(ended).OrderBy(pause => pause.From)];
        if (open is not null) pauses.Add(open);
        if (pauses.SequenceEqual(stored)) return tenant;
        return tenant with
        {
            IsPaused = open is not null,
            ResumedAt = pauses.Max(pause => pause.To),
            Pauses = pauses.Count > 0 ? [.. pauses.TakeLast(Pauses.MaxCount)] : null,
            PauseVersion = Math.Max((tenant.PauseVersion ?? 0) + 1, version),
            SharedPause = new(version, isHeld),
        };
    }

    /// <summary>Gives a tenant a pause of its own. Its state must have followed the job.</summary>
    public static ScheduleState PauseAlone(ScheduleState tenant, ScheduleState job, long now)
    {
        if (tenant is { IsPaused: true, SharedPause: not { IsHeld: true } }) return tenant;
        long version = Math.Max(job.PauseVersion ?? 0, tenant.SharedPause?.Version ?? 0);
        ScheduleState paused = tenant.IsPaused ? tenant with { PauseVersion = tenant.PauseVersion + 1 } : tenant.Pause(now);
        return paused with { SharedPause = new(version, IsHeld: false) };
    }

    /// <summary>An ended pause needs a leader to pass it, which thousands of tenants can spare if it has held nothing back.</summary>
    private static bool Concerns(ScheduleState tenant, PauseSpan pause) =>
        pause.To > tenant.Cursor && (pause.To >= tenant.Next || tenant.RetryAt is not null);
}
