using System.Collections.Immutable;

namespace Tenure.Protocols.Groups;

/// <summary>What one member knows about names.</summary>
/// <param name="Entries">Its own names, and those that it reports because their owner lacks them or they have none.</param>
/// <param name="Running">How many of them run.</param>
internal sealed record NameOverview(ImmutableArray<NameEntry> Entries, int Running)
{
    public static readonly NameOverview Empty = new([], 0);

    /// <summary>The entries that have run nowhere for too long.</summary>
    public NameSample Missing { get; init; } = NameSample.None;

    public NameSample SetAside { get; init; } = NameSample.None;

    /// <summary>At least so many names have been in other members' lists for too long, and are not in this one's.</summary>
    public int Lacks { get; init; }
}

/// <summary>The state of one name.</summary>
/// <param name="Name">The name.</param>
/// <param name="Phase">What happens to it.</param>
/// <param name="Since">When that phase began, in Unix milliseconds.</param>
/// <param name="Failures">How often its work has failed on this member.</param>
/// <param name="Error">The type of the last exception.</param>
/// <param name="Until">When a name that is set aside starts again, in Unix milliseconds.</param>
internal sealed record NameEntry(string Name, NamePhase Phase, long Since, int Failures, string? Error, long Until);

/// <summary>The numbers are stored.</summary>
internal enum NamePhase
{
    /// <summary>Its work runs, or has returned and will be called again.</summary>
    Running = 1,

    /// <summary>It waits for its turn, or for its fences.</summary>
    Starting,

    /// <summary>It waits for its restart after a failure.</summary>
    Failing,

    /// <summary>Its work was cancelled, and has not ended.</summary>
    Stopping,

    /// <summary>It is stopping on a former owner.</summary>
    Held,

    SetAside,
    UnknownToOwner,
    Unowned,
}
