namespace Tenure;

/// <summary>The adapter of a versioned record, whose store can enumerate the records beside it.</summary>
internal interface IListableStore
{
    /// <summary>Returns the names of the records that may have this ending. Null stands for a name that is a digest.</summary>
    Task<IReadOnlyList<string?>> ListNamesAsync(string ending, CancellationToken cancellationToken);
}
