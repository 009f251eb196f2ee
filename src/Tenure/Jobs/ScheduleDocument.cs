using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Reads and writes a job's record at the service of its election.</summary>
internal sealed class ScheduleDocument(ILeaderElection election)
{
    private readonly IVersionedObject _record = election.OpenRecord(ScheduleFormat.Key);

    /// <exception cref="LeaderElectionException">The request failed, or the record is not a schedule of this version.</exception>
    public async Task<ScheduleSnapshot> ReadAsync(CancellationToken cancellationToken)
    {
        if (await _record.ReadAsync(cancellationToken) is not { } found) return new(State: null, Version: null);
        ScheduleState state = ScheduleFormat.Read(found.Content.Span, out string problem)
            ?? throw new LeaderElectionException($"Job '{election.Name}': {_record.Name} {problem}", isTransient: false);
        return new(state, found.Version);
    }

    /// <summary>Returns null if the record has changed since the snapshot.</summary>
    public async Task<ScheduleSnapshot?> TryWriteAsync(ScheduleState state, ScheduleSnapshot seen, CancellationToken cancellationToken) =>
        await _record.TryWriteAsync(ScheduleFormat.Write(state), seen.Version, cancellationToken) is { } version
            ? new(state, version)
            : null;

    public Task WaitForChangeAsync(ScheduleSnapshot seen, CancellationToken cancellationToken) =>
        _record.WaitForChangeAsync(seen.Version, cancellationToken);
}

/// <summary>A job's record and its version. Both are null if the record does not exist.</summary>
internal sealed record ScheduleSnapshot(ScheduleState? State, string? Version);
