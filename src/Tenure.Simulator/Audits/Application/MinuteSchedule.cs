using Tenure.Simulator.World;

namespace Tenure.Simulator.Audits;

/// <summary>A schedule whose ticks need no cron parser. The period divides an hour, and both numbers are minutes.</summary>
internal sealed record MinuteSchedule(int Period, int Offset)
{
    private const int Hour = 60;

    public bool IsHourly => Period == Hour;

    public string Expression => IsHourly ? $"{Offset} * * * *" : $"{Offset}-59/{Period} * * * *";

    /// <summary>An hourly tick is shortly before, during or after the events of a run.</summary>
    public static MinuteSchedule Draw(RandomStream random, bool isHourly)
    {
        if (isHourly) return new(Hour, AuditScenario.Start.Minutes - 3 + random.Below(15));
        int period = random.Pick([1, 2, 2, 3, 3, 4, 5, 6]);
        return new(period, random.Below(period));
    }

    public static MinuteSchedule Parse(string expression)
    {
        string[] parts = expression.Split(' ')[0].Split("-59/");
        return new(parts.Length == 1 ? Hour : int.Parse(parts[1]), int.Parse(parts[0]));
    }

    public bool Has(TimeSpan instant) =>
        instant.Ticks % TimeSpan.TicksPerMinute == 0 && instant.Ticks / TimeSpan.TicksPerMinute % Period == Offset;

    public TimeSpan After(TimeSpan instant)
    {
        long minute = (instant.Ticks / TimeSpan.TicksPerMinute) + 1;
        return TimeSpan.FromMinutes(minute + ((Offset + Period - (minute % Period)) % Period));
    }

    public override string ToString() => $"'{Expression}'";
}
