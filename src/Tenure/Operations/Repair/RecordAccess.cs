using Tenure.Protocols.Schedules;

namespace Tenure.Repair;

/// <summary>Finds out whether this login may change a job's record, before a repair has changed anything else.</summary>
internal static class RecordAccess
{
    /// <exception cref="LeaderElectionException">A request has failed, but not because the record is damaged.</exception>
    public static async Task RequestAsync(LeaderElection election, CancellationToken cancellationToken)
    {
        IVersionedObject record = election.OpenRecord(ScheduleFormat.Key);
        VersionedContent? found;
        try
        {
            found = await record.ReadAsync(cancellationToken);
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            // A store may refuse a single record, as Redis does for a key of another type.
            if (exception.IsDamage || await AccessCheck.CanReadAsync(election.OpenRecord(HistoryFormat.HeadKey), cancellationToken)) return;
            throw;
        }

        // The content stays the same, so the leader only has to read it again.
        bool isSound = found is { Content.Length: <= ScheduleFormat.MaxLength }
            && ScheduleFormat.Read(found.Content.Span, out _) is not null;
        if (isSound) await record.TryWriteAsync(found!.Content, found.Version, cancellationToken);
    }
}
