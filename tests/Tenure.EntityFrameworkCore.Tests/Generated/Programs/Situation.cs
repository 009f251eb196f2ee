namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Who commits the transaction around a step.</summary>
internal enum Owner { Nobody, Application, Context, SqlFence }

/// <summary>What the generator knows at a position of a program. It decides which rules apply there.</summary>
internal sealed record Situation(Setup Setup)
{
    public int Depth { get; init; }

    /// <summary>Null until the program has a context or a connection.</summary>
    public Place? Place { get; init; }

    public bool HasContext { get; init; }

    /// <summary>Whether the connection belongs to a context that can join the transactions of others.</summary>
    public bool CanEnlist { get; init; }

    public Owner Owner { get; init; }

    public bool IsInTick { get; init; }

    /// <summary>Whether the application commits the driver's own transaction, which Tenure cannot see.</summary>
    public bool CommitsOnDriver { get; init; }

    public bool HasConnection => Place is not null;

    public bool HasTick => Setup.Work == WorkKind.Job;

    public bool IsInTransaction => Owner != Owner.Nobody;

    public bool CanBeginOnContext => HasContext && !IsInTransaction;

    public bool CanUseSqlFence => Setup.HasSqlFence && HasConnection && !IsInTransaction;
}
