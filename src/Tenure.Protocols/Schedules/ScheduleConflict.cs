using System.Text.Json.Serialization;

namespace Tenure.Protocols.Schedules;

/// <summary>
/// The rules for replicas that give one name different schedules. The stored schedule applies as long as a replica has it.
/// Another replica reports its own in the record, so that both sides know of the conflict. In a job set, no lease shows that
/// a replica lives, so the stored schedule is replaced only if nobody acknowledges that report.
/// </summary>
internal static class ScheduleConflict
{
    /// <summary>How long a report waits for its acknowledgement.</summary>
    public const long ResponseTime = 20 * TimeSpan.MillisecondsPerSecond;

    /// <summary>A report is repeated no sooner than this.</summary>
    public const long ReportInterval = TimeSpan.MillisecondsPerMinute;

    /// <summary>Two job sets with the same job are a conflict too, because each tick runs in only one of them.</summary>
    public static bool Differs(SchedulePlan plan, ScheduleState state)
    {
        bool isOtherSet = plan.Set is not null && state.Set is not null && plan.Set != state.Set;
        return isOtherSet || ScheduleChange.IsNeeded(plan, state);
    }

    /// <summary>For a replica whose schedule differs. Returns null if the record has a recent report.</summary>
    public static ScheduleState? Report(SchedulePlan plan, ScheduleState state, string runner, long now)
    {
        RivalState? last = state.Rival;
        if (last is not null && Math.Abs(now - last.At) < ReportInterval) return null;

        // The jobs of a source are reported only before their ticks, which may be days apart.
        bool continues = (plan.Set is not null && last?.Runner == runner) || RivalOf(state, now) is not null;
        long? since = continues ? last!.Since ?? last.At : null;
        return state with { Rival = new(plan.Expression, plan.TimeZone, plan.Set, runner, now, IsAcknowledged: false, since) };
    }

    /// <summary>For a replica that has the stored schedule.</summary>
    public static ScheduleState Acknowledge(ScheduleState state) =>
        state.Rival is { IsAcknowledged: false } rival ? state with { Rival = rival with { IsAcknowledged = true } } : state;

    /// <summary>Returns null if the last report is so old that its replica has probably stopped.</summary>
    public static RivalState? RivalOf(ScheduleState state, long now) =>
        state.Rival is { } rival && IsRecent(rival.At, now) ? rival : null;

    public static bool IsRecent(long reportedAt, long now) => Math.Abs(now - reportedAt) < 2 * ReportInterval;
}

/// <summary>A replica's report that it has another schedule than the stored one.</summary>
/// <remarks><c>Since</c> is the first report of this conflict; null in that report itself.</remarks>
internal sealed record RivalState(
    string Expression, string TimeZone, string? Set, string Runner, long At, bool IsAcknowledged, long? Since = null)
{
    /// <summary>A deployment that waits for healthy replicas must not be blocked by its own change of the schedule.</summary>
    private const long DeploymentTime = 3 * TimeSpan.MillisecondsPerMinute;

    /// <summary>Whether the conflict is a problem for the health check.</summary>
    [JsonIgnore]
    public bool IsLasting => At - Since >= DeploymentTime;
}
