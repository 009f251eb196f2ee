using System.Text.Json.Serialization;

namespace Tenure.Lab.Demo.Events;

/// <summary>
/// An event of the demo. A worker writes its events to standard output in the same JSON that <c>demo --json</c> writes.
/// So users rely on the names of these events and of their members.
/// </summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "event")]
[JsonDerivedType(typeof(Campaigning), "campaigning")]
[JsonDerivedType(typeof(Leading), "leading")]
[JsonDerivedType(typeof(Acknowledged), "acknowledged")]
[JsonDerivedType(typeof(AboutToWrite), "aboutToWrite")]
[JsonDerivedType(typeof(TickStarted), "tick")]
[JsonDerivedType(typeof(PartitionStarted), "partitionStarted")]
[JsonDerivedType(typeof(PartitionEnded), "partitionEnded")]
[JsonDerivedType(typeof(Refused), "refused")]
[JsonDerivedType(typeof(Lost), "lost")]
[JsonDerivedType(typeof(Elected), "elected")]
[JsonDerivedType(typeof(SteppedDown), "steppedDown")]
[JsonDerivedType(typeof(Following), "following")]
[JsonDerivedType(typeof(SceneBegan), "scene")]
[JsonDerivedType(typeof(Acted), "action")]
[JsonDerivedType(typeof(Checked), "check")]
[JsonDerivedType(typeof(Verdict), "verdict")]
internal abstract record DemoEvent
{
    /// <summary>
    /// When the event happened, in seconds. A worker writes the time of the machine's monotonic clock; the recorded
    /// event has the time since the start.
    /// </summary>
    [JsonPropertyOrder(-1)]
    public double At { get; init; }
}

/// <summary>A worker campaigns.</summary>
internal sealed record Campaigning(string Worker) : DemoEvent;

/// <summary>A worker leads.</summary>
/// <param name="Term">The cluster's term at that time. Only the recorder knows it.</param>
internal sealed record Leading(string Worker, long Token, ulong Term) : DemoEvent;

/// <summary>A worker's record is durable, and the worker has got the response that says so.</summary>
/// <param name="Fenced">Whether a fence checked the token.</param>
/// <param name="Database">Whether the worker wrote to the database, and not to a directory.</param>
internal sealed record Acknowledged(string Worker, long N, long Token, bool Fenced, bool Database = false) : DemoEvent;

/// <summary>A worker has checked its lease and found it valid. It stops itself before the write that follows.</summary>
internal sealed record AboutToWrite(string Worker, long N, long Token, double RemainingMs) : DemoEvent;

/// <summary>A worker starts a tick of the scheduled job.</summary>
internal sealed record TickStarted(string Worker, DateTimeOffset Tick, long Token) : DemoEvent;

/// <summary>A member of the group owns a partition, and has raised its fence.</summary>
internal sealed record PartitionStarted(string Worker, int Partition, long Token) : DemoEvent;

/// <summary>A member's work for a partition has ended.</summary>
internal sealed record PartitionEnded(string Worker, int Partition, long Token, LossReason Reason) : DemoEvent;

/// <summary>The fence refused a worker's record.</summary>
internal sealed record Refused(string Worker, long N, long Presented, long Highest) : DemoEvent
{
    /// <summary>Null if the worker is no member of the group.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Partition { get; init; }
}

/// <summary>A worker was notified that it no longer leads.</summary>
internal sealed record Lost(string Worker, long Token, LossReason Reason) : DemoEvent;

/// <summary>A node says that it leads the cluster.</summary>
internal sealed record Elected(string Node, ulong Term) : DemoEvent;

/// <summary>A node that led the cluster says that it no longer does.</summary>
/// <param name="Term">The term in which it led.</param>
internal sealed record SteppedDown(string Node, ulong Term) : DemoEvent;

/// <summary>A node says that it follows another.</summary>
internal sealed record Following(string Node, string Leader, ulong Term) : DemoEvent;

/// <summary>A scene begins.</summary>
/// <param name="Story">What happens in it, in one sentence.</param>
internal sealed record SceneBegan(string Scene, string Story) : DemoEvent;

/// <summary>The demo did something to a process.</summary>
internal sealed record Acted(DemoAction Action, string Target, string Note) : DemoEvent;

/// <summary>The result of one check.</summary>
internal sealed record Checked(string Scene, string Check, bool Held, string Detail) : DemoEvent;

/// <summary>The last event.</summary>
/// <param name="Result">"pass" or "fail".</param>
internal sealed record Verdict([property: JsonPropertyName("verdict")] string Result, int Checks, IReadOnlyList<string> Failed) : DemoEvent;

/// <summary>What the demo can do to a process, and what it can see a process do.</summary>
internal enum DemoAction
{
    Started,
    Killed,
    Paused,
    Continued,
    Cut,
    Healed,
    Transferred,
    Unfenced,
    Moved,
    Landed,
    Ended,
    Stopped,
}
