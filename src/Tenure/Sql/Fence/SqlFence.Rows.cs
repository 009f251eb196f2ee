using System.Data.Common;
using System.Runtime.CompilerServices;

namespace Tenure;

// Which row, table and raiser serve a token.
public sealed partial class SqlFence
{
    /// <summary>
    /// What is known about each token of a partition or a job. An entry lives as long as its token object, so nothing
    /// is left of a partition that has moved away, or of a tick that has ended.
    /// </summary>
    private readonly ConditionalWeakTable<FencingToken, FenceRaiser> _raisers = [];

    /// <summary>The table that was used last.</summary>
    private FenceTable? _table;

    /// <summary>The same for tokens with an origin, which share their sessions as partitions do.</summary>
    private FenceTable? _sharedTable;

    internal bool AddsRows => _options.AddsRows;

    /// <summary>Null if the fence creates its tables whenever they are missing.</summary>
    internal SeenTables? Seen { get; set; }

    /// <summary>Null before the first connection.</summary>
    internal SqlProvider? LastProvider => (_table ?? _sharedTable)?.Provider;

    private FenceRowKind RowKind => IsGroup ? FenceRowKind.Partition : FenceRowKind.Election;

    /// <summary>Returns the row that checks a token.</summary>
    internal FenceRow Row(DbConnection connection, FencingToken token, DbTransaction? open = null, bool ownsTransaction = false)
    {
        connection = WorkConnection.Unwrap(connection);
        (FenceRaiser raiser, FenceRowKind kind, bool sharesSessions) = TargetOf(token);
        return new FenceRow(raiser.Scope, Table(connection, sharesSessions), connection, open)
        {
            Kind = kind,
            JobSet = kind == FenceRowKind.Job ? Scope : null,
            OwnsTransaction = ownsTransaction,
        };
    }

    internal FenceRow Row(DbConnection connection, string scope)
    {
        connection = WorkConnection.Unwrap(connection);
        return new(scope, Table(connection), connection) { Kind = RowKind };
    }

    private FenceRaiser Raiser(FencingToken token) => TargetOf(token).Raiser;

    /// <summary>Decides what a token is to this fence: that of a partition, of a job under its name, or of its election.</summary>
    /// <exception cref="FenceRefusedException">This is a group's fence, and the token is not that of one of its partitions.</exception>
    private (FenceRaiser Raiser, FenceRowKind Kind, bool SharesSessions) TargetOf(FencingToken token)
    {
        // This also holds at a fence with the job's own name, to which the job is an ordinary election.
        bool sharesSessions = token.Origin is not null;
        bool isOfJob = token.Origin?.Registration == Scope && token.Scope != Scope;
        if (!IsGroup && !isOfJob) return (_raiser, FenceRowKind.Election, sharesSessions);

        if (!_raisers.TryGetValue(token, out FenceRaiser? raiser))
        {
            if (IsGroup && !IsPartition(token.Scope)) throw GroupScope.RefuseForeign("sql", Scope, token);
            raiser = _raisers.GetOrAdd(token, new FenceRaiser(token.Scope, _options, group: IsGroup ? Scope : null));
        }

        return (raiser, IsGroup ? FenceRowKind.Partition : FenceRowKind.Job, sharesSessions);
    }

    private FenceTable Table(DbConnection connection, bool sharesSessions = false)
    {
        ArgumentNullException.ThrowIfNull(connection);
        SqlProvider provider = _options.Dialect is SqlDialect dialect
            ? SqlProviders.Of(dialect)
            : SqlProviders.Detect(connection, nameof(SqlFenceOptions));
        bool poolKeepsMarks = provider.PoolKeepsMarks(connection);
        ref FenceTable? cache = ref sharesSessions ? ref _sharedTable : ref _table;
        FenceTable? last = cache;
        if (last is not null && last.Provider == provider && last.PoolKeepsMarks == poolKeepsMarks) return last;
        FenceTable table = provider.Fences(_options.Table, IsGroup || sharesSessions, poolKeepsMarks);
        table.Dumps = Dumps.For(provider);
        table.Options = _options;
        table.Seen = Seen;
        return cache = table;
    }
}
