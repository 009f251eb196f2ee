using Tenure.Simulator.World;

namespace Tenure.Simulator.Audits;

/// <summary>The options of a job that all releases share.</summary>
internal sealed record JobPolicy(MissedTicks Missed, int Attempts, TimeSpan RetryDelay)
{
    /// <summary>A tick that is this late is missed, as the manual says.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    public static JobPolicy Draw(RandomStream random) => new(
        random.Pick([MissedTicks.Latest, MissedTicks.All, MissedTicks.None]),
        Attempts: 1 + random.Below(3),
        TimeSpan.FromSeconds(random.Pick([5, 5, 40, 400])));

    public TimeSpan DelayAfter(int failures) => RetryDelay * (1 << (failures - 1));

    public ScheduleOptions ToOptions(string expression, string? formerName) => new()
    {
        Expression = expression,
        FormerName = formerName,
        Missed = Missed,
        Attempts = Attempts,
        RetryDelay = RetryDelay,
        KeepErrorMessages = false,
    };
}
