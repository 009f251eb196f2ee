namespace Tenure.Simulator.Tests.Stories;

/// <summary>How the application declares its job, and what the manual promises for that.</summary>
internal sealed record JobKind(bool IsAtomic, bool TakesTick, MissedTicks? Missed, bool HasTenants)
{
    public const int Attempts = 3;

    /// <summary>A tick that is later than this is missed.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    public static readonly TimeSpan CatchUpTime = TimeSpan.FromHours(1);

    public static readonly TimeSpan ThirdAttemptDelay = TimeSpan.FromMinutes(5);

    public bool ListsMissed => IsAtomic && Missed is null;

    public bool CatchesUp => ListsMissed && TakesTick;

    /// <summary>Whether each run serves the period of its start.</summary>
    public bool ServesPresent => IsAtomic && !TakesTick;
}
