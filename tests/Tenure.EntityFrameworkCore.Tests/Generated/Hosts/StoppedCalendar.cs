namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Gives both replicas the same tick, which is later than those of the lane's earlier trials.</summary>
internal sealed class StoppedCalendar(int trial) : TimeProvider
{
    private DateTimeOffset _now = StartOf(trial);

    public override DateTimeOffset GetUtcNow() => _now;

    public void MoveToNextTick() => _now = _now.AddMilliseconds(100);

    public void MoveTo(int laterTrial) => _now = StartOf(laterTrial);

    private static DateTimeOffset StartOf(int trial) => DateTimeOffset.UnixEpoch.AddYears(30).AddDays(1).AddSeconds(trial);
}
