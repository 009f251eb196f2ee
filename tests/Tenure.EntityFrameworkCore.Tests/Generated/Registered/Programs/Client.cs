using System.Collections.Concurrent;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>The refusals of an atomic job that the manual lists, and that a program can provoke.</summary>
internal enum Cause
{
    SecondDatabase, ForeignContext, Overlap, RawTransaction, Isolation, TransactionScope, Ddl, AbortedTransaction, SharedRollback,
    Unsaved, OutsideWrite, OutsideRead,
}

/// <summary>One execution of a program, with or without Tenure. It records what could justify a refusal.</summary>
internal sealed class Execution(Plan plan, Lane lane, Attempt? attempt, CancellationToken token)
{
    private readonly List<Client> _writes = [];
    private readonly Dictionary<Cause, bool> _causes = [];

    public Plan Plan => plan;

    public Lane Lane => lane;

    /// <summary>Null without Tenure.</summary>
    public Attempt? Attempt => attempt;

    public CancellationToken Token => plan.OmitsToken ? default : token;

    /// <summary>The value says whether an atomic run must fail.</summary>
    public IReadOnlyDictionary<Cause, bool> Causes => _causes;

    /// <summary>An error that the program has caught, and that it would not have had by itself.</summary>
    public Exception? HiddenError { get; set; }

    /// <summary>Whether a context's strategy has repeated a transaction on a thread without the execution context.</summary>
    public bool HasRetriedInCallback { get; set; }

    /// <summary>Those that the program has written inside <see cref="Leadership.Suppress"/>.</summary>
    public ConcurrentQueue<int> DeliberateMemos { get; } = [];

    /// <summary>Runs a command that must not start once the lease has ended, and a successor has raised the fence.</summary>
    public async Task<int> RequireLeaseAsync(Func<Task<int>> command)
    {
        bool wasReplaced = attempt is { IsDeposed: true, AtTakeover: not null };
        int result = await command();
        if (wasReplaced) attempt!.Report("not-stopped", "has run a command after the takeover");
        return result;
    }

    public void Provoke(Cause cause, bool isCertain = true)
    {
        lock (_causes) _causes[cause] = isCertain;
    }

    /// <summary>Returns the position from which a rollback would undo writes.</summary>
    public int Mark()
    {
        lock (_writes) return _writes.Count;
    }

    public void OnWrite(Client writer)
    {
        lock (_writes) _writes.Add(writer);
    }

    public void OnRollback(Client owner, int mark)
    {
        lock (_writes)
        {
            if (_writes.Skip(mark).Any(writer => writer != owner && writer is not null)) Provoke(Cause.SharedRollback, isCertain: false);
            for (int index = mark; index < _writes.Count; index++)
            {
                if (_writes[index] == owner) _writes[index] = null!;
            }
        }
    }
}

/// <summary>
/// A context or a connection in a program's hands. It works on one book. A client that runs beside another one's transaction has
/// a book of its own, because only in an atomic job would it see the uncommitted rows.
/// </summary>
internal sealed class Client(Execution execution, IServiceProvider services, int book)
{
    private const int Modulus = 10_007;

    public Execution Execution => execution;

    public IServiceProvider Services => services;

    public int Book => book;

    public DbContext? Context { get; init; }

    public DbConnection? OwnConnection { get; init; }

    /// <summary>Depends on all that the program has read so far, and goes into all that it writes.</summary>
    public int Value { get; set; }

    public DbTransaction? OwnTransaction { get; set; }

    /// <summary>On PostgreSQL, a failed statement turns the next commit into a rollback.</summary>
    public bool IsAborted { get; set; }

    public DbContext Db => Context!;

    public DbConnection Connection => OwnConnection ?? Db.Database.GetDbConnection();

    public DbTransaction? Transaction => Context is null ? OwnTransaction : Db.Database.CurrentTransaction?.GetDbTransaction();

    /// <summary>The database of the run, as this host reaches it.</summary>
    public Endpoint Endpoint => services.GetRequiredService<Dictionary<Place, Endpoint>>()[Plan.Setup.Place];

    public Plan Plan => execution.Plan;

    public CancellationToken Token => execution.Token;

    public void Mix(long read) => Value = (int)(((Value * 31L) + read + 1) % Modulus);

    /// <summary>For the result of a write, which a repetition may skip.</summary>
    public void MixResult(long result) => Mix(Plan.IsRepeatable ? 0 : result);

    public async Task RunAsync(IEnumerable<Step> steps)
    {
        foreach (Step step in steps)
        {
            ContinueWithoutRollback();
            if (execution.Attempt?.Enter(step) ?? !step.IsFault) await step.Run(this, step.Body);
        }
    }

    public void ContinueWithoutRollback()
    {
        if (IsAborted) execution.Provoke(Cause.AbortedTransaction, isCertain: false);
    }

    public CommandDefinition Command(string sql, object? parameters = null) => new(sql, parameters, Transaction, cancellationToken: Token);

    /// <summary>Returns the rows to insert. The database refuses the last row of a bad item.</summary>
    public async Task<Note[]> NewNotesAsync(int label, int count, bool isBad)
    {
        int[] labels = [.. Enumerable.Range(label, count)];
        if (Plan.IsRepeatable)
        {
            labels = [.. labels.Except(Context is null
                ? await Connection.QueryAsync<int>(Command("SELECT label FROM notes"))
                : await Db.Set<Note>().Select(note => note.Label).ToListAsync(Token))];
        }

        IEnumerable<Note> notes = labels.Select(each => new Note { Book = book, Label = each, Amount = Value });
        return [.. isBad ? notes.Append(new Note { Book = book, Label = label, Amount = -1 }) : notes];
    }

    public async Task SaveAsync(bool isSync)
    {
        // A save begins with a savepoint, for which Npgsql would close the connection.
        if (IsAborted) throw new ItemException();
        execution.OnWrite(this);
        try
        {
            MixResult(isSync ? Db.SaveChanges() : await Db.SaveChangesAsync(Token));
        }
        catch (DbUpdateException)
        {
            execution.OnRollback(this, execution.Mark());
            throw;
        }
        finally
        {
            Db.ChangeTracker.Clear();
        }
    }

    /// <summary>Runs a write that does not go through <c>SaveChanges</c>.</summary>
    public async Task WriteAsync(Func<Task<int>> write)
    {
        execution.OnWrite(this);
        try
        {
            MixResult(await write());
        }
        catch (DbException) when (Plan.Setup.Engine == Engine.Postgres)
        {
            if (OwnTransaction is null) execution.Provoke(Cause.AbortedTransaction, isCertain: false);
            IsAborted = OwnTransaction is not null;
            throw;
        }
    }
}
