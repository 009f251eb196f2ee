namespace Tenure;

/// <summary>The machine's clock and a server's at one moment.</summary>
/// <param name="Server">The server's name in messages.</param>
/// <param name="MachineTime">The machine's clock.</param>
/// <param name="ServerTime">The estimate of the server's clock.</param>
/// <param name="Uncertainty">By how much that estimate may be wrong, in either direction.</param>
internal readonly record struct ClockDifference(
    string Server, DateTimeOffset MachineTime, DateTimeOffset ServerTime, TimeSpan Uncertainty)
{
    public bool IsAhead => MachineTime > ServerTime;

    public TimeSpan AtLeast => Estimate - Uncertainty;

    public TimeSpan AtMost => Estimate + Uncertainty;

    public bool IsWrong => AtLeast > CheckedTime.MaxDifference;

    private TimeSpan Estimate => (MachineTime - ServerTime).Duration();

    private string Amount => Estimate switch
    {
        { TotalDays: >= 2 } => $"{Estimate.TotalDays:0} days",
        { TotalMinutes: >= 10 } => $"{Estimate.TotalMinutes:0} minutes",
        _ => $"{Estimate.TotalSeconds:0} s",
    };

    public override string ToString() =>
        $"this machine's clock ({MachineTime.UtcDateTime:s}Z) is {Amount} {(IsAhead ? "ahead of" : "behind")} "
        + $"the clock of {Server} ({ServerTime.UtcDateTime:s}Z)";
}
