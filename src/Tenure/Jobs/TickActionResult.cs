namespace Tenure;

/// <summary>What an action on a range of ticks has done, and what it has left out.</summary>
/// <param name="Ticks">How many ticks it has requested or dismissed.</param>
/// <param name="Jobs">How many jobs those belong to. Each tenant has its own.</param>
/// <param name="TicksInDoubt">How many it has left out because they need <see cref="ScheduledJob.AllowRepeats"/>.</param>
/// <param name="Omissions">Why it has left ticks out, the most frequent reason first; at most ten.</param>
public sealed record TickActionResult(long Ticks, int Jobs, long TicksInDoubt, IReadOnlyList<TickOmission> Omissions);

/// <summary>One reason for which an action has left ticks out.</summary>
/// <param name="Reason">The reason and the way out, for people to read.</param>
/// <param name="Jobs">How many jobs it applies to.</param>
/// <param name="Example">The name of one of them.</param>
public sealed record TickOmission(string Reason, int Jobs, string Example);
