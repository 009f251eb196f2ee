using System.Data;
using System.Security.Cryptography;

namespace Tenure.EntityFrameworkCore.Tests.Interleavings;

/// <summary>How a program's statements are fenced. Those from <see cref="SqlExecute"/> on use plain ADO.NET.</summary>
internal enum Way
{
    NoTransaction, BeginTransaction, UseTransaction, TransactionScope, ExecuteFenced, ClaimOnce, Rerun, Atomic, DataStep,
    SqlExecute, SqlBegin, SqlCheck, SqlCheckWithNewFence, SqlCondition, SqlClaimOnce,
}

/// <summary>A program, the way in which it is fenced, and the transaction of the second connection.</summary>
internal sealed record Scenario(int Seed, Work Work, Way Way, IsolationLevel Level, Statement[] Statements, bool IsRefund)
{
    private static readonly IsolationLevel[] Levels =
        [IsolationLevel.ReadCommitted, IsolationLevel.RepeatableRead, IsolationLevel.Serializable];

    private static readonly IsolationLevel[] ServerLevels = [.. Levels, IsolationLevel.ReadUncommitted, IsolationLevel.Snapshot];

    /// <summary>The points are before the transaction, after its BEGIN, and after each statement.</summary>
    public int LastPoint => Statements.Length + 1;

    /// <summary>A step's host starts before its transaction, and would wait for SQLite unseen.</summary>
    public IEnumerable<int> Points => Enumerable.Range(0, LastPoint + 1).Skip(Way is Way.NoTransaction or Way.DataStep ? 1 : 0);

    /// <summary>
    /// Consecutive seeds take each way in each work in turn. Every second round has the default isolation level, and ten rounds
    /// give each pair all levels.
    /// </summary>
    public static Scenario Generate(Product product, int seed)
    {
        // Without the hash, consecutive seeds would give similar sequences.
        Random random = new(BitConverter.ToInt32(SHA256.HashData(BitConverter.GetBytes(seed))));
        (Work Work, Way Way)[] pairs = [.. Pairs(product)];
        (int round, int pair) = Math.DivRem(seed, pairs.Length);
        (Work work, Way way) = pairs[pair];
        bool isDefault = round % 2 == 0 || way is Way.NoTransaction or Way.Atomic or Way.DataStep;
        IsolationLevel[] levels = product == Product.Sqlite ? Levels : ServerLevels;
        IsolationLevel level = levels[(pair + (round / 2)) % levels.Length];

        // The last read shows which snapshot the transaction has.
        Statement[] statements = [.. random.GetItems(Statement.All, random.Next(1, 4)), Statement.Sum];
        return new(seed, work, way, isDefault ? IsolationLevel.Unspecified : level, statements, IsRefund: random.Next(3) == 0);
    }

    public override string ToString() => $"seed {Seed}: {Way} in {Work} at {Level}, beside a {(IsRefund ? "refund" : "payment")}: "
        + string.Join(", ", Statements.Select(statement => statement.Name));

    private static IEnumerable<(Work, Way)> Pairs(Product product) =>
        from work in Enum.GetValues<Work>()
        from way in Enum.GetValues<Way>()
        where (work == Work.Step) == (way == Way.DataStep)
        where (work == Work.AtomicJob) == (way == Way.Atomic)
        where work == Work.Job || way is not (Way.ClaimOnce or Way.Rerun or Way.SqlClaimOnce)
        where way != Way.TransactionScope || product == Product.Postgres
        select (work, way);
}
