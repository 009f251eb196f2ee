using System.Data.Common;

namespace Tenure.Sql;

/// <summary>What a <see cref="ConnectionPool"/> does about a failed batch.</summary>
internal enum Remedy
{
    /// <summary>Its requests fail.</summary>
    None,

    /// <summary>Each request runs alone, because the values or the row of one may be the cause.</summary>
    Split,

    /// <summary>It runs again, because it has only conflicted with another transaction.</summary>
    Repeat,

    /// <summary>Its requests fail, and the connection is replaced, because its server is no longer the primary.</summary>
    Reconnect,
}

/// <summary>What a <see cref="ConnectionPool"/> needs to know about its connections and their driver. Each method may block.</summary>
internal interface IConnector
{
    /// <summary>The limit including connections that hang. Blocking I/O cannot be aborted, so they stay until their timeout.</summary>
    int MaxSlots { get; }

    /// <summary>All connections but one are closed after this time without a statement.</summary>
    TimeSpan IdleTimeout { get; }

    /// <param name="firstHost">Of several hosts, the position of the one to try first. It lets an attempt skip a host that hangs.</param>
    DbConnection Open(int firstHost);

    /// <summary>Opens a connection that takes the place of working ones. Throws if these had better stay.</summary>
    DbConnection OpenReplacement();

    /// <summary>How often the connections are replaced; null for never.</summary>
    TimeSpan? LifetimeOf(DbConnection first);

    Remedy RemedyFor(Exception failure, Statement statement);
}
