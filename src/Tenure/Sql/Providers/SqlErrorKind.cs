namespace Tenure;

/// <summary>What an error of the database means for a fence or an election.</summary>
internal enum SqlErrorKind
{
    /// <summary>Nothing that we can help with.</summary>
    Other,

    /// <summary>The table does not exist.</summary>
    NoTable,

    /// <summary>Another transaction has locked the fence's row, or the whole database.</summary>
    Locked,

    /// <summary>The row has changed since this transaction began. Another attempt can succeed.</summary>
    Conflict,

    /// <summary>The transaction was aborted or has ended, so <see cref="FenceTable.CommitIfIntact"/> did not commit.</summary>
    NotIntact,

    /// <summary>This user lacks a privilege.</summary>
    Denied,

    /// <summary>The database or the session accepts no writes.</summary>
    ReadOnly,

    /// <summary>Another session has created the same table at the same time.</summary>
    Duplicate,

    /// <summary>The session has selected no database, or no schema that exists.</summary>
    NoDatabase,
}
