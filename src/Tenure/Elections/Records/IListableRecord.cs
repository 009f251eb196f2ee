namespace Tenure.Records;

/// <summary>A backend's record, whose service can enumerate the records of all elections.</summary>
internal interface IListableRecord : IVersionedObject
{
    /// <summary>
    /// Returns the elections that have a record with this record's key, and perhaps others. Null stands for an election
    /// of which the service has only a digest.
    /// </summary>
    /// <exception cref="LeaderElectionException">A request has failed, or is forbidden.</exception>
    Task<IReadOnlyList<string?>> ListElectionsAsync(CancellationToken cancellationToken);

    static LeaderElectionException Unsupported() => new("the backend cannot enumerate its records", isTransient: false);
}
