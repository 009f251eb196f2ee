using System.Data.Common;
using System.Diagnostics;
using Tenure.Jobs;

namespace Tenure;

/// <summary>
/// The commands of an atomic run on connections that are not in its transaction. A write among them fails the run for good,
/// because each attempt would repeat it. So does a read that would miss the run's writes.
/// </summary>
internal sealed class OutsideCommands(AtomicTransaction atomic)
{
    private const string Join =
        "inject DbConnection or a context of AddDbContext, which join it, in place of a data source or a new connection.";

    private const string Fix = $"{Join} If the write may repeat, run it inside Leadership.Suppress().";

    /// <summary>What a procedure writes.</summary>
    private const string AnyTable = "*";

    private readonly Lock _gate = new();
    private readonly List<(Activity Command, int Written)> _unread = [];
    private readonly HashSet<string> _calls = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>For each table that the run has written, how many it had written before.</summary>
    private readonly Dictionary<string, int> _written = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>A driver shows the database of a command only afterwards. An import reads tables with the names of its targets.</summary>
    private volatile bool _readsOtherDatabase;

    /// <summary>Quotes the first write that was found afterwards.</summary>
    private string? _write;

    /// <summary>Whether a command may have left something in its session.</summary>
    public bool HasChangedSession { get; private set; }

    /// <summary>Whether a write was found only after the driver had sent it.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>Call it for each write in the run's transaction.</summary>
    public void OnJoinedWrite(string code, bool isProcedure)
    {
        lock (_gate)
        {
            if (isProcedure) _written.TryAdd(AnyTable, _written.Count);
            foreach (string table in StatementText.TargetsOf(code)) _written.TryAdd(table, _written.Count);
        }
    }

    /// <summary>Call it before a read on another connection that Tenure knows.</summary>
    public void OnRead(DbConnection connection, string code)
    {
        bool isSameDatabase = atomic.Provider.DatabaseName(connection) == atomic.Provider.DatabaseName(atomic.Connection);
        if (!isSameDatabase) _readsOtherDatabase = true;
        else if (atomic.IsOpen && !RunFlow.IsExempt && FindRefusalOfRead(code) is { } refusal) throw refusal;
    }

    /// <summary>Returns an error if the next command writes or misses a write, or if an earlier one has written.</summary>
    /// <param name="text">Null if the driver shows it only afterwards.</param>
    public Exception? FindRefusal(string? text)
    {
        if (HasWritten) return Failure();
        if (text is null) return null;
        string code = CodeOf(text);
        return Writes(code)
            ? atomic.Refuse($"run {StatementText.Quote(code)} on a connection that is not in its transaction", fix: Fix)
            : _readsOtherDatabase ? null : FindRefusalOfRead(code);
    }

    /// <summary>The driver adds the text after the activity's start.</summary>
    public void Watch(Activity command)
    {
        lock (_gate) _unread.Add((command, _written.Count));
    }

    /// <summary>Call it when the work has ended, with or without an error. It sets <see cref="HasWritten"/>.</summary>
    public async Task EndAsync()
    {
        ReadActivities(hasEnded: true);
        if (HasWritten || _calls.Count == 0) return;
        try
        {
            // The run's own transaction may be aborted.
            await using DbConnection? other = atomic.Provider.Copy(atomic.Connection);
            if (other is null) return;
            await other.OpenAsync();
            HashSet<string> writers = await StoredFunctions.ReadWritersAsync(atomic.Provider, other, transaction: null, default);
            lock (_gate) HasWritten |= writers.Overlaps(_calls);
        }
        catch (DbException)
        {
            // A copy lacks a password that an interceptor adds, and that must not fail a run that only reads.
        }
    }

    public InvalidOperationException Failure() => new RunFailedException(
        "A write outside the run's transaction may have landed, and running it again repeats that write. "
        + $"{atomic.Subject} cannot run {_write ?? "a write"} on a connection that is not in its transaction: {Fix} "
        + "A procedure, and a command whose text the driver does not show, count as writes. So does a function with a "
        + "writing statement, unless it is declared as read-only.")
    {
        Summary = "a write outside its transaction, which may have landed, so that running it again repeats that write",
    };

    public void ReadActivities(bool hasEnded = false)
    {
        lock (_gate)
        {
            foreach ((Activity command, int written) in _unread.FindAll(each => hasEnded || each.Command.IsStopped))
            {
                _unread.Remove((command, written));
                Read(command, written);
            }
        }
    }

    private static bool Writes(string code) => StatementText.Writes(code) && !SessionStatements.ChangesNoData(code);

    private string CodeOf(string text) => StatementText.CodeOf(text, atomic.Provider.HasBackslashEscapes);

    /// <param name="code">The query.</param>
    /// <param name="written">How many tables the run had written at its start.</param>
    private InvalidOperationException? FindRefusalOfRead(string code, int written = int.MaxValue)
    {
        string? table;
        lock (_gate) table = StatementText.SourcesOf(code).FirstOrDefault(each => WasWritten(each) || WasWritten(AnyTable));
        return table is null ? null : atomic.Refuse(
            $"run {StatementText.Quote(code)} on a connection that is not in its transaction, and so misses its writes to {table}",
            fix: $"{Join} If the query needs none of these writes, run it inside Leadership.Suppress().");

        bool WasWritten(string name) => _written.GetValueOrDefault(name, written) < written;
    }

    private void Read(Activity command, int written)
    {
        if (command.OperationName == "Commit") return;
        // MySqlConnector shows no text of a batch or a procedure.
        string? text = (command.GetTagItem("db.query.text") ?? command.GetTagItem("db.statement")) as string;
        string code = CodeOf(text ?? "");
        _calls.UnionWith(StoredFunctions.CallsIn(text ?? ""));
        HasChangedSession |= StatementText.StatementsOf(code).Any(each => SessionChange.In(each, text!, hasLocalSettings: false).Any());
        if (command.GetTagItem("db.operation.name") is not "COPY TO" && (text is null || Writes(code)))
            (HasWritten, _write) = (true, _write ?? (text is null ? null : StatementText.Quote(code)));
        else if ((command.GetTagItem("db.namespace") ?? command.GetTagItem("db.name")) is string name && name != atomic.Connection.Database)
            _readsOtherDatabase = true;
        else FindRefusalOfRead(code, written);
    }
}
