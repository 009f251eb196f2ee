using System.Text.Json;
using System.Text.Json.Nodes;
using Tenure.Cli.Output;
using Tenure.Protocols.Groups;

namespace Tenure.Cli.Partitions;

/// <summary>What <c>tenure partitions</c> shows of a group, as lines or as JSON.</summary>
/// <param name="expired">The listed members whose leases are over. Only another member can remove them from the list.</param>
internal sealed class GroupView(string name, GroupSnapshot group, IReadOnlyCollection<GroupMember> expired)
{
    private const int MaxListLength = 48;

    private readonly ILookup<int?, int> _owned = Enumerable.Range(0, group.PartitionCount).ToLookup(each => group.OwnerOf(each)?.Seat);

    public GroupSnapshot Group => group;

    /// <summary>Null if the group has no names, or if they were not read.</summary>
    public NameTableView? Names { get; private init; }

    public bool HasRunningMember => group.Members.Count > expired.Count;

    private GroupLayout Layout => group.State.Layout;

    private int[] Unowned => [.. _owned[null]];

    private int[] Moving => [.. Enumerable.Range(0, group.PartitionCount).Where(partition => group.SuccessorOf(partition) is not null)];

    /// <summary>Returns the numbers as ranges, such as <c>0-3,7</c>. A long list ends with the count of those that are left out.</summary>
    public static string Ranges(IReadOnlyList<int> partitions)
    {
        string text = "";
        for (int first = 0, last = 0; first < partitions.Count; first = ++last)
        {
            if (text.Length >= MaxListLength) return $"{text} and {partitions.Count - first} more";
            while (last + 1 < partitions.Count && partitions[last + 1] == partitions[last] + 1) last++;
            text += $"{(first > 0 ? "," : "")}{partitions[first]}{(last > first ? $"-{partitions[last]}" : "")}";
        }

        return text;
    }

    public static string Count(int partitions) => partitions == 1 ? "1 partition" : $"{partitions} partitions";

    public static string NameOf<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());

    public static string TimeOf(long date) => Tick.Format(DateTimeOffset.FromUnixTimeSeconds(date / 1000));

    public GroupView WithNames(MemberPages[] pages) => new(name, group, expired)
    {
        Names = new(NameTable.Merge(group.State, pages, member => !expired.Contains(new GroupMember(member)))),
    };

    public int[] PartitionsOf(GroupMember member) => [.. _owned[member.Seat]];

    public IEnumerable<string> Lines(bool showsAllNames)
    {
        string layout = Layout.Kind == GroupKind.Names ? $"{Layout}, hashed to {Count(Layout.Count)}" : $"{Layout}";
        IEnumerable<string> lines = TextTable.Of(
        [
            ["group", name], ["layout", layout], ["version", $"{group.Version}"], .. States().Select(state => (string[])["state", state]),
            .. (Names?.States() ?? []).Select(state => (string[])["names", state]),
        ]);
        string[] memberHead = ["MEMBER", "SEAT", "STATE", "OWNS", "PARTITIONS", Names is null ? "" : "NAMES"];
        Add(memberHead, group.Members.Select(MemberRow));
        lines = lines.Concat(Names?.Lines(showsAllNames) ?? []);
        Add(["PARTITION", "OWNER", "IN SYNC"], Enumerable.Range(0, group.State.InSync.Length).Select(ReplicaRow));
        Add(["LAST CHANGES", "PARTITIONS", "REASON"], group.State.Events.Reverse().Select(ChangeRow));
        return lines;

        void Add(string[] head, IEnumerable<string[]> rows)
        {
            if (rows.ToArray() is [_, ..] some) lines = [.. lines, "", .. TextTable.Of([head, .. some])];
        }
    }

    /// <summary>What has happened since an earlier snapshot, and then one line with the result.</summary>
    public IEnumerable<string> LinesSince(GroupSnapshot before)
    {
        IEnumerable<string> counts =
        [
            .. group.Members.Select(member => $"'{member}' {PartitionsOf(member).Length}"),
            .. Unowned is [_, ..] unowned ? [$"without an owner {unowned.Length}"] : Array.Empty<string>(),
            .. Moving is [_, ..] moving ? [$"moving {moving.Length}"] : Array.Empty<string>(),
        ];
        return
        [
            .. group.State.Events.Except(before.State.Events).Select(change =>
                $"{TimeOf(change.At)}  {change.Describe()}{(change.Partitions > 0 ? $" ({Count(change.Partitions)})" : "")}"),
            $"version {group.Version}: {string.Join(", ", counts.DefaultIfEmpty("no members"))}",
        ];
    }

    public JsonObject Values() => new()
    {
        ["group"] = name,
        ["kind"] = NameOf(Layout.Kind),
        ["partitionCount"] = group.PartitionCount,
        ["version"] = group.Version,
        ["members"] = new JsonArray([.. group.Members.Select(Values)]),
        ["unowned"] = Numbers(Unowned),
        ["moves"] = new JsonArray([.. Moving.Select(partition => new JsonObject
        {
            ["partition"] = partition,
            ["fromSeat"] = group.OwnerOf(partition)?.Seat,
            ["toSeat"] = group.SuccessorOf(partition)!.Seat,
        })]),
        ["inSync"] = new JsonArray([.. group.State.InSync.Select(set => new JsonArray([.. set.Select(id => (JsonNode)$"{id}")]))]),
        ["changes"] = new JsonArray([.. group.State.Events.Reverse().Select(change => new JsonObject
        {
            ["time"] = TimeOf(change.At),
            ["reason"] = NameOf(change.Kind),
            ["member"] = change.Member is "" ? null : change.Member,
            ["partitions"] = change.Partitions,
        })]),
        ["names"] = Names?.Values(),
    };

    /// <summary>Returns who owns a key, as a line and as JSON.</summary>
    /// <exception cref="CommandFailedException">The group cannot map keys to partitions.</exception>
    public (bool HasOwner, string Line, JsonObject Values) OwnerOf(string key)
    {
        if (Layout is not { Count: > 0, Hash: GroupLayout.KnownHash })
            throw new UsageException($"a key has no partition in '{name}', which has {Layout}");
        int partition = group.PartitionOf(key);
        GroupMember? owner = group.OwnerOf(partition) is { } listed && !expired.Contains(listed) ? listed : null;
        JsonObject values = new()
        {
            ["group"] = name,
            ["key"] = key,
            ["partition"] = partition,
            ["owner"] = owner?.CandidateId,
            ["seat"] = owner?.Seat,
            ["address"] = owner?.Address?.OriginalString,
        };
        string line = $"'{key}' is in partition {partition}, which {(owner is null ? "has no owner" : $"'{owner}' owns")}";
        return (owner is not null, line, values);
    }

    private static JsonArray Numbers(int[] numbers) => new([.. numbers.Select(number => (JsonNode)number)]);

    private static string[] ChangeRow(GroupEvent change) =>
        [TimeOf(change.At), change.Partitions > 0 ? $"{change.Partitions}" : "-", change.Describe()];

    private JsonObject Values(GroupMember member) => new()
    {
        ["name"] = member.CandidateId,
        ["seat"] = member.Seat,
        ["state"] = StateOf(member),
        ["address"] = member.Address?.OriginalString,
        ["replica"] = $"{member.ReplicaId}",
        ["partitions"] = Numbers(PartitionsOf(member)),
        ["nameCount"] = Names?.CountOf(member),
    };

    private string StateOf(GroupMember member) => expired.Contains(member) ? "expired"
        : !member.IsDraining ? "active"
        : _owned[member.Seat].Any() ? "draining"
        : "drained";

    private string[] MemberRow(GroupMember member) =>
    [
        member.CandidateId,
        $"{member.Seat}",
        StateOf(member),
        $"{PartitionsOf(member).Length}",
        Ranges(PartitionsOf(member)),
        Names is null ? "" : Names.DescribeCount(member),
    ];

    private string[] ReplicaRow(int partition) =>
    [
        $"{partition}",
        group.OwnerOf(partition)?.CandidateId ?? "-",
        string.Join(", ", group.InSyncReplicasOf(partition).Select(
            replica => group.Members.FirstOrDefault(member => member.ReplicaId == replica)?.CandidateId ?? $"{replica} (absent)")),
    ];

    private List<string> States()
    {
        if (!HasRunningMember) return ["no member runs"];
        List<string> states = [];
        if (expired.Count > 0) states.Add($"{expired.Count} of {group.Members.Count} members have lost their lease, and will be removed");
        if (Layout.Kind == GroupKind.Places)
        {
            states.Add($"{Layout.Count - Unowned.Length} of {Layout} taken");
        }
        else if (Unowned is [_, ..] unowned)
        {
            string advice = unowned.Any(partition => group.InSyncReplicasOf(partition).Count > 0)
                ? "; start a replica that is in sync, or use --choose"
                : "";
            states.Add($"{Count(unowned.Length)} without an owner: {Ranges(unowned)}{advice}");
        }

        if (Moving is [_, ..] moving) states.Add($"{Count(moving.Length)} moving: {Ranges(moving)}");
        return states is [] && group.PartitionCount > 0 ? ["each partition has an owner"] : states;
    }
}
