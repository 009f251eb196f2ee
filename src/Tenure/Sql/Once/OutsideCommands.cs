using System.Data.Common;
using System.Diagnostics;
using Tenure.Jobs;

namespace Tenure;

/// <summary>
/// The commands of an atomic run on connections that are not in its transaction. A write among them fails the run for good,
/// because each attempt would repeat it.
/// </summary>
internal sealed class OutsideCommands(AtomicTransaction atomic)
{
    private const string Fix =
        "inject DbConnection or a context of AddDbContext, which join it, in place of a data source or a new connection. If the write "
        + "may repeat, as a log's may, run it inside Leadership.Suppress().";

    private readonly Lock _gate = new();
    private readonly List<Activity> _unread = [];
    private readonly HashSet<string> _calls = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether a write was found only after the driver had sent it.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>Returns an error if the next command writes, or if an earlier one has.</summary>
    /// <param name="text">Null if the driver shows it only afterwards.</param>
    public Exception? FindRefusal(string? text)
    {
        if (HasWritten) return Failure();
        if (text is null) return null;
        if (Writes(text)) return atomic.Refuse("write on a connection that is not in its transaction", fix: Fix);
        lock (_gate) _calls.UnionWith(StoredFunctions.CallsIn(text));
        return null;
    }

    /// <summary>The driver adds the text after the activity's start.</summary>
    public void Watch(Activity command)
    {
        lock (_gate) _unread.Add(command);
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
        + $"{atomic.Subject} cannot write on a connection that is not in its transaction: {Fix} "
        + "A procedure, and a command whose text the driver does not show, count as writes. So does a function with a "
        + "writing statement, unless it is declared as read-only.")
    {
        Summary = "a write outside its transaction, which may have landed, so that running it again repeats that write",
    };

    public void ReadActivities(bool hasEnded = false)
    {
        lock (_gate)
        {
            foreach (Activity command in _unread.FindAll(each => hasEnded || each.IsStopped))
            {
                _unread.Remove(command);
                Read(command);
            }
        }
    }

    private bool Writes(string text) =>
        StatementText.Writes(text, atomic.Provider.HasBackslashEscapes) && !SessionStatements.ChangesNoData(text);

    private void Read(Activity command)
    {
        if (command.OperationName == "Commit" || command.GetTagItem("db.operation.name") is "COPY TO") return;
        // MySqlConnector shows no text of a batch or a procedure.
        string? text = (command.GetTagItem("db.query.text") ?? command.GetTagItem("db.statement")) as string;
        HasWritten |= text is null || Writes(text);
        _calls.UnionWith(StoredFunctions.CallsIn(text ?? ""));
    }
}
