using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Describes two schedules under one name, in the same words for the log and the health check.</summary>
internal static class ConflictText
{
    /// <param name="own">This replica's plan, if it has the job.</param>
    /// <param name="stored">It differs from the plan, or has a rival.</param>
    public static string Of(SchedulePlan? own, ScheduleState stored)
    {
        string applied = Describe(stored.Expression, stored.TimeZone, stored.Set);
        if (own is not null && ScheduleConflict.Differs(own, stored))
            return $"this replica has {Describe(own.Expression, own.TimeZone, own.Set)}, but another one's {applied} applies";

        RivalState rival = stored.Rival!;
        return $"'{rival.Runner}' has {Describe(rival.Expression, rival.TimeZone, rival.Set)}, but {applied} applies";
    }

    private static string Describe(string expression, string timeZone, string? set) =>
        $"schedule '{expression}' in {timeZone}" + (set is null ? "" : $" of the job set '{set}'");
}
