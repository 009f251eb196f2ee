using System.Security.Cryptography;

namespace Tenure;

/// <summary>
/// The last write of each recent writer of a fenced object, oldest first. A store's client repeats a request whose
/// response was lost, and the store refuses the repetition. The writer then finds out here whether its first request
/// landed, also after others have replaced the content.
/// </summary>
/// <remarks>
/// A writer has one write in progress at a time, so it needs one entry. However often a leader writes, it does not
/// displace the entries of other writers.
/// </remarks>
internal sealed class RecentWrites
{
    /// <summary>When there are more writers, the one that wrote longest ago is dropped.</summary>
    public const int MaxWriters = 32;

    private RecentWrites(string[] entries) => Entries = entries;

    /// <summary>Each entry is <c>WRITER:WRITE</c>.</summary>
    public string[] Entries { get; }

    private IEnumerable<string> Writes => Entries.Select(WriteOf);

    /// <summary>A random id for a writer or a write.</summary>
    public static string NewId() => RandomNumberGenerator.GetHexString(16, lowercase: true);

    /// <summary>An object that an earlier version has stored has no entries. Then only its last write is known.</summary>
    /// <param name="entries">What the object has stored.</param>
    /// <param name="lastWrite">The write that the object's content comes from, or null if nobody has written yet.</param>
    public static RecentWrites Of(string[]? entries, string? lastWrite) =>
        new(entries is [.., var last] && entries.All(entry => entry is not null) && WriteOf(last) == lastWrite
            ? entries
            : [$":{lastWrite}"]);

    public RecentWrites Add(string writer, string write) =>
        new(
        [
            .. Entries.Where(entry => !entry.StartsWith($"{writer}:", StringComparison.Ordinal)).TakeLast(MaxWriters - 1),
            $"{writer}:{write}",
        ]);

    public bool Contains(string write) => Writes.Contains(write);

    /// <summary>
    /// Whether no writer was dropped that has written since <paramref name="earlier"/>. The oldest entry is dropped
    /// first, so one entry that both have proves it.
    /// </summary>
    public bool IsCompleteSince(RecentWrites earlier) => Writes.Intersect(earlier.Writes).Any();

    private static string WriteOf(string entry) => entry[(entry.IndexOf(':', StringComparison.Ordinal) + 1)..];
}
