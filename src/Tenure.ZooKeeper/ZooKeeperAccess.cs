namespace Tenure;

/// <summary>Who may change the znodes that an election creates.</summary>
public enum ZooKeeperAccess
{
    /// <summary>Every client of the ensemble may read, change and delete the znodes, and so remove a leader.</summary>
    Anyone,

    /// <summary>
    /// Every client may read the znodes and see who leads. Only clients with the credentials of the creator may change
    /// or delete them. So all candidates of an election need the same credentials.
    /// </summary>
    Creator,
}
