using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>Reads and writes a group's record at the service of its election.</summary>
internal sealed class GroupDocument(ILeaderElection election)
{
    public IVersionedObject Stored { get; } = election.OpenRecord(GroupFormat.Key);

    /// <exception cref="LeaderElectionException">The request failed, or the record is not a group of this version.</exception>
    public async Task<StoredGroup> ReadAsync(CancellationToken cancellationToken) => Parse(await Stored.ReadAsync(cancellationToken));

    /// <summary>Returns null if the record has changed since it had this version.</summary>
    public async Task<StoredGroup?> TryWriteAsync(GroupState state, string? expected, CancellationToken cancellationToken) =>
        await Stored.TryWriteAsync(GroupFormat.Write(state), expected, cancellationToken) is { } version ? new(state, version) : null;

    /// <exception cref="GroupRefusedException">The record is not a group of this version.</exception>
    public StoredGroup Parse(VersionedContent? found) => found is null
        ? new(GroupState.Empty, Version: null)
        : new(
            GroupFormat.Read(found.Content.Span, out string problem)
                ?? throw new GroupRefusedException(election.Name, $"{Stored.Name} {problem}"),
            found.Version);
}

/// <summary>A group's record, and the version that the store gave to it; null if the record does not exist.</summary>
internal sealed record StoredGroup(GroupState State, string? Version);

/// <summary>A member or a change breaks a rule of the group, or its record cannot be used. Nothing was written.</summary>
internal sealed class GroupRefusedException(string group, string problem)
    : LeaderElectionException($"Group '{group}': {problem}", isTransient: false)
{
    public static GroupRefusedException Mismatch(string group, GroupLayout stored, GroupLayout own) => new(
        group,
        $"it has {stored}, but this member is configured for {own}. Correct the configuration, or "
        + (own.Count > stored.Count && own with { Count = stored.Count } == stored
            ? $"first run `tenure partitions {group} --grow {own.Count}`."
            : $"stop all members and run `tenure partitions {group} --reset`."));
}
