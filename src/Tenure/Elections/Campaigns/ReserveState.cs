namespace Tenure;

/// <summary>The content of the <see cref="ReserveRecord"/>. A reserve takes any content but <see cref="Open"/> as closed.</summary>
internal static class ReserveState
{
    public const string Open = "open";

    /// <summary>A campaign that must not wait for a rival writes this, so that its peers can tell it from a reserve.</summary>
    public const string Closing = "closing";

    public const string Closed = "closed";

    /// <summary>A host with work has taken part. Each further line is the id of a host that waits, and whose service may return.</summary>
    private const string Work = "work";

    /// <summary>A leader needs to know only whether anybody waits, so further hosts are not listed.</summary>
    private const int MaxWaiting = 16;

    public static bool HasWork(string? state) => state?.Split('\n')[0] == Work;

    public static string[] Waiting(string? state) => HasWork(state) ? state!.Split('\n')[1..] : [];

    public static string WithWork(IEnumerable<string> waiting) => string.Join('\n', [Work, .. waiting.Take(MaxWaiting)]);
}
