using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Jobs;

/// <summary>The record with the output of a job's last runs. No guarantee depends on it.</summary>
internal sealed class OutputDocument(ILeaderElection election) : Document<OutputPage>(election.OpenRecord(OutputPage.Key))
{
    /// <summary>The bytes of the last write.</summary>
    public int WrittenSize { get; private set; }

    protected override OutputPage Missing => OutputPage.Empty;

    /// <summary>A record that cannot be used must not hide the job's history. Each run that cannot write it logs the reason.</summary>
    public async Task<OutputPage> ReadOrEmptyAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await ReadAsync(cancellationToken)).State;
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            return OutputPage.Empty;
        }
    }

    /// <summary>Returns false if there was nothing to clear. A record cannot be deleted.</summary>
    public async Task<bool> ClearAsync(CancellationToken cancellationToken)
    {
        // Permissions that name single records include this one only if the job keeps output.
        if (!await AccessCheck.CanReadAsync(election.OpenRecord(OutputPage.Key), cancellationToken)) return false;
        if ((await ReadAsync(cancellationToken)).State.Entries.Count == 0) return false;
        await UpdateAsync(_ => OutputPage.Empty, cancellationToken);
        return true;
    }

    protected override OutputPage Parse(ReadOnlySpan<byte> content) => OutputPage.Read(content) ?? throw new LeaderElectionException(
        $"Job '{election.Name}': {Name} is not an output that this version can read, and was not changed; "
        + "upgrade Tenure, or delete the record",
        isTransient: false);

    protected override byte[] Serialize(OutputPage state)
    {
        byte[] content = state.Write();
        WrittenSize = content.Length;
        return content;
    }
}
