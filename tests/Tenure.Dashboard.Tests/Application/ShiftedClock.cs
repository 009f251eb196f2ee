namespace Tenure.Dashboard.Tests.Application;

/// <summary>The machine's clock with another date. Its timers are real.</summary>
internal sealed class ShiftedClock : TimeProvider
{
    public int Minutes { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMinutes(Minutes);
}
