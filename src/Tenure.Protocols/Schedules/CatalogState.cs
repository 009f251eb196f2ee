namespace Tenure.Protocols.Schedules;

/// <summary>One record of a job set's catalog: a page of names, or the last changes.</summary>
/// <param name="Sequence">Counts the changes. It begins at a random number, so that readers notice a record that was lost.</param>
/// <param name="Names">The names of elections. Of changes, the newest is last.</param>
internal sealed record CatalogState(long Sequence, IReadOnlyList<string> Names)
{
    public const int MaxChanges = 64;

    public CatalogState WithChanges(IReadOnlyCollection<string> changed) =>
        new(Sequence + changed.Count, [.. Names.Concat(changed).TakeLast(MaxChanges)]);

    /// <summary>Returns null if the changes since that state are no longer known. The reader then reads all jobs.</summary>
    public IEnumerable<string>? ChangesSince(CatalogState earlier)
    {
        long count = Sequence - earlier.Sequence;
        return count > 0 && count <= Names.Count ? Names.TakeLast((int)count) : null;
    }
}
