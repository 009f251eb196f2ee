using Tenure.Explain.Events;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Findings;

/// <summary>Finds the names of processes that logs know by a number.</summary>
internal static class Names
{
    /// <summary>Two threads that react to one election log within this time.</summary>
    private static readonly TimeSpan AtOnce = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns names by number: first from the processes' own logs, and for the others by their address.</summary>
    public static Dictionary<string, string> Of(IReadOnlyList<LogFile> files)
    {
        Dictionary<string, string> names = [];
        (LogFile File, LogEvent Found)[] all = [.. files.SelectMany(file => file.Events.Select(found => (file, found)))];
        foreach ((LogFile file, LogEvent found) in all.Where(
            pair => pair.Found is { Kind: EventKind.Named or EventKind.Started, Who: not null, Address: null }))
            names[found.Who!] = found.Speaker ?? file.Owner;

        // Raft only reports of the member that writes the log.
        HashSet<LogFile> mixed = [.. files.Where(HasSeveralMembers)];
        foreach ((LogFile file, LogEvent found) in all.Where(pair => IsOwnRole(pair.Found) && !mixed.Contains(pair.File)))
            names.TryAdd(found.Who!, found.Speaker ?? file.Owner);
        foreach ((LogFile file, LogEvent found) in all.Where(pair => IsOwnView(pair.Found) && !mixed.Contains(pair.File)))
        {
            if (file.Pulses.Keys.ToArray() is [] or [_]) names.TryAdd(found.Speaker!, file.NameOf(file.Pulses.Keys.FirstOrDefault() ?? ""));
        }

        foreach (LogFile file in files) AddAliases(file, files, names);

        Dictionary<string, string> members = Members(all.Select(pair => pair.Found));
        foreach (LogEvent found in all.Select(pair => pair.Found).Where(found => found is { Who: not null, Address: not null }))
        {
            if (members.TryGetValue(Host(found.Address!), out string? name)) names.TryAdd(found.Who!, name);
        }

        return names;
    }

    /// <summary>Warns of logs in which several members of etcd write, while no wrapper distinguishes them.</summary>
    public static IEnumerable<string> Doubts(IEnumerable<LogFile> files) => files.Where(HasSeveralMembers)
        .Select(file => $"'{file.Name}' has lines of several members, and does not say who wrote which. So names and "
            + "causes may be wrong. Give each member's log as a file of its own, or use kubectl logs --prefix.");

    private static bool HasSeveralMembers(LogFile file) =>
        file.Events.Where(found => found.Speaker is null && IsOwnRole(found)).DistinctBy(found => found.Who).Count() > 1;

    private static bool IsOwnRole(LogEvent found) => found is
    {
        Who: not null, Election: Clusters.Etcd, Kind: EventKind.Campaigned or EventKind.Followed or EventKind.Led or EventKind.QuorumLost,
    };

    private static bool IsOwnView(LogEvent found) =>
        found is { Speaker: not null, Election: Clusters.Etcd, Kind: EventKind.Seen or EventKind.NoLeader };

    /// <summary>A process that begins to lead and at once reports a new leader has reported its own identity.</summary>
    private static void AddAliases(LogFile file, IReadOnlyList<LogFile> files, Dictionary<string, string> names)
    {
        LogEvent[] news = [.. file.Events.Where(found =>
            found.Kind is EventKind.Led or EventKind.Seen or EventKind.Lost or EventKind.Followed or EventKind.Resigned)];
        foreach ((LogEvent one, LogEvent next) in news.Zip(news.Skip(1)))
        {
            (LogEvent led, LogEvent seen, TimeSpan limit) = one.Kind == EventKind.Led ? (one, next, Scene.Unsharp) : (next, one, AtOnce);
            bool isAlias = led is { Kind: EventKind.Led, Who: null } && seen is { Kind: EventKind.Seen, Who: not null }
                && led.Speaker == seen.Speaker && next.Time - one.Time <= limit && (seen.Number is null || led.Number == seen.Number)
                && !files.Any(other => other.Owner == seen.Who || other.Pulses.ContainsKey(seen.Who));
            if (isAlias) names.TryAdd(seen.Who!, led.Speaker ?? file.Owner);
        }
    }

    private static Dictionary<string, string> Members(IEnumerable<LogEvent> events)
    {
        Dictionary<string, string> members = [];
        foreach (string member in events.Where(found => found.Members is not null).SelectMany(found => found.Members!.Split(',')))
        {
            if (member.Split('=') is [var name, var address]) members.TryAdd(Host(address), name);
        }

        return members;
    }

    /// <summary>Returns what follows the scheme, without quotes and brackets.</summary>
    private static string Host(string address) => address.Trim('[', ']', '"', ' ', '/').Split("//")[^1];
}
