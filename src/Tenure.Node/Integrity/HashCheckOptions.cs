namespace Tenure.Node.Integrity;

/// <summary>
/// When members compare the hashes of their stores. A member always responds when its leader requests a hash.
/// </summary>
internal sealed record HashCheckOptions
{
    public static readonly HashCheckOptions Off = new();

    /// <summary>The defaults of <c>tenure serve</c>.</summary>
    public static readonly HashCheckOptions Default = new() { AtStart = true, Interval = TimeSpan.FromMinutes(5) };

    /// <summary>Whether the member requests a comparison when it has started.</summary>
    public bool AtStart { get; init; }

    /// <summary>Whether a member that fails that comparison stops. It then raises no alarm, as in etcd.</summary>
    public bool StopsIfDifferent { get; init; }

    /// <summary>The time between two comparisons while this member leads; null for no periodic comparison.</summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>The shortest time between comparisons that follow compactions; null if none follow them.</summary>
    public TimeSpan? CompactionInterval { get; init; }
}
