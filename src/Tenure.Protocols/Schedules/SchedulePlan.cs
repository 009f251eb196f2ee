using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Tenure.Protocols.Schedules;

/// <summary>What one candidate is configured to do. Instants and durations are in milliseconds.</summary>
/// <param name="Expression">The schedule as text. Equal texts and zones mean equal ticks.</param>
/// <param name="TimeZone">The id of the time zone.</param>
/// <param name="NextAfter">Returns the first tick after an instant, or null if none comes.</param>
/// <param name="Missed">What happens to ticks that are later than <paramref name="Grace"/>.</param>
/// <param name="Grace">A tick that is less late than this always runs.</param>
/// <param name="Attempts">How often a tick may start.</param>
/// <param name="RetryDelay">The delay after the first failure. It doubles after each further one.</param>
internal sealed record SchedulePlan(
    string Expression, string TimeZone, Func<long, long?> NextAfter, MissedPolicy Missed, long Grace, int Attempts, long RetryDelay)
{
    /// <summary>More missed ticks in a row count as this many, because a clock can jump ahead by years.</summary>
    public const int MaxCounted = 100_000;

    /// <summary>The name of the job's election.</summary>
    public string Election { get; init; } = "";

    /// <inheritdoc cref="ScheduleState.Set"/>
    public string? Set { get; init; }

    /// <inheritdoc cref="ScheduleState.Name"/>
    public string? Name { get; init; }

    /// <inheritdoc cref="ScheduleState.HasFixedName"/>
    public bool HasFixedName { get; init; }

    /// <summary>When the application gave this schedule to the replica; null to count from when it is stored.</summary>
    public long? Since { get; init; }

    /// <summary>Whether a failed tick gets no further attempt once the next one is due.</summary>
    public bool RetryUntilNextTick { get; init; }

    /// <summary>Whether the third attempt of a planned tick waits for the end of a short outage: see <see cref="Retries"/>.</summary>
    public bool WaitsOutOutages { get; init; }

    /// <summary>Whether a second tick in one period would do damage: see <see cref="OwedTicks"/>.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>Whether a tick that is skipped by accident is also listed as failed.</summary>
    public bool OwesTicks { get; init; }

    /// <inheritdoc cref="ScheduleState.IgnoresTick"/>
    public bool IgnoresTick { get; init; }

    /// <summary>Whether ticks that come during a run are skipped.</summary>
    public bool SkipWhileRunning { get; init; }

    /// <summary>Whether the end of this candidate's process during a run counts as a planned stop.</summary>
    public bool IsCrashPlanned { get; init; }

    /// <summary>How long a run may take.</summary>
    public long? Timeout { get; init; }

    /// <summary>The limit of the delay that is added to a tick's start.</summary>
    public long Jitter { get; init; }

    /// <summary>Evaluates another expression and time zone.</summary>
    public ScheduleParser? Parse { get; init; }

    /// <summary>Returns the local time of an instant in the zone with this id, counted like Unix time.</summary>
    public Func<string, long, long> ToLocal { get; init; } = (_, instant) => instant;

    /// <summary>Whether a retry can be missed. After a crash, only a heartbeat shows how long ago the run has ended.</summary>
    public bool NeedsHeartbeat => Missed == MissedPolicy.None && Attempts > 1;

    /// <summary>What the record shows of its last leader's plan, for an operator's process. It must start no run.</summary>
    public static SchedulePlan Of(ScheduleState state, ScheduleParser parse)
    {
        Func<long, long?> next = parse(state.Expression, state.TimeZone)?.NextAfter ?? (after => state.Next > after ? state.Next : null);
        return new(state.Expression, state.TimeZone, next, MissedPolicy.Latest, Grace: 0, Attempts: 1, RetryDelay: 0)
        {
            IsAtomic = state.IsAtomic,
            IgnoresTick = state.IgnoresTick,
            Parse = parse,
        };
    }

    /// <summary><see cref="Since"/> by a clock that may have been set back.</summary>
    public long SinceAt(long now) => Math.Min(Since ?? now, now);

    /// <summary>The same on every replica. It ends before the following tick, so that ticks stay in order.</summary>
    public long JitterOf(long tick)
    {
        if (Jitter == 0) return 0;
        long limit = Math.Min(Jitter, (NextAfter(tick) - tick) ?? Jitter);
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{Election}/{tick}")));
        return (long)(BinaryPrimitives.ReadUInt64BigEndian(hash) % (ulong)limit);
    }

    /// <summary>The ticks of the stored schedule. If that cannot be evaluated, only its next tick is known.</summary>
    public TickSequence TicksOf(ScheduleState state) =>
        (TicksOf(state.Expression, state.TimeZone) ?? new(after => state.Next > after ? state.Next : null)).With(state.Backlog);

    /// <inheritdoc cref="ScheduleParser"/>
    public TickSequence? TicksOf(string expression, string timeZone) =>
        expression == Expression && timeZone == TimeZone ? new(NextAfter) : Parse?.Invoke(expression, timeZone);

    /// <summary>The ticks that may still start.</summary>
    public TickSequence RunnableTicksOf(ScheduleState state) => TicksOf(state).Without(Pauses.Of(state));
}

/// <summary>The first numbers are those of the library's public <c>MissedTicks</c>.</summary>
internal enum MissedPolicy
{
    Latest,
    All,
    None,

    /// <summary>The latest missed tick runs, and those within <see cref="OwedTicks.CatchUpTime"/>.</summary>
    Recent,
}
