namespace Tenure.Simulator.Hosts;

/// <summary>How long a member's loop needs for its work. Nothing else happens in the loop meanwhile.</summary>
/// <param name="Entry">The time to apply one entry.</param>
/// <param name="Batch">After this time, the loop stops applying and takes new events.</param>
internal sealed record WorkTimes(TimeSpan Entry, TimeSpan Batch)
{
    public static readonly WorkTimes None = new(TimeSpan.Zero, TimeSpan.MaxValue);

    /// <summary>Returns the time for a long entry, which passes outside the loop.</summary>
    public Func<TimeSpan> LongEntry { get; init; } = () => TimeSpan.Zero;
}
