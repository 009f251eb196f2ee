using System.Data;
using System.Data.Common;

namespace Tenure;

// What Tenure.EntityFrameworkCore needs for queries, models and migrations.
internal abstract partial class SqlProvider
{
    /// <summary>Whether a SELECT can write by calling a stored function.</summary>
    public virtual bool FunctionsCanWrite => true;

    /// <summary>Whether a backslash escapes a quote in an ordinary string.</summary>
    public virtual bool HasBackslashEscapes => false;

    /// <summary>Selects the names and bodies of the stored functions that are not declared as read-only; null if none can be.</summary>
    public virtual string? WritingFunctions => null;

    /// <summary>Selects the names and bodies of the procedures; null if none can end its caller's transaction.</summary>
    public virtual string? Procedures => null;

    /// <summary>Whether a read of the catalog can take a transaction's snapshot where the work's own statement would not.</summary>
    public virtual bool CatalogTakesSnapshot => false;

    /// <summary>Whether each step of a migration commits by itself.</summary>
    public virtual bool CommitsEachSchemaChange => false;

    /// <summary>Whether a migration may change a table by copying it into a new one, without its triggers.</summary>
    public virtual bool RebuildsChangedTables => false;

    /// <summary>The annotations that EF Core needs to write to a table with a trigger.</summary>
    public virtual IReadOnlyList<(string Name, object Value)> GuardedTableAnnotations => [];

    /// <summary>A condition in the query by which <c>EnsureCreated</c> looks for any table, and the column with its name.</summary>
    public abstract (string Condition, string Name) AnyTableQuery { get; }

    /// <summary>Whether the driver takes part in a <c>TransactionScope</c>.</summary>
    public virtual bool Enlists => true;

    /// <summary>
    /// A scope's timeout can roll back between a check and its write, which would then commit by itself. This text follows the
    /// write in its command, and undoes it then. Null if a scope cannot be fenced: see docs/dev/design/fences.md.
    /// </summary>
    public virtual string? AfterEnlistedWrite => null;

    /// <summary>Returns null unless a query keeps a transaction from changing its isolation level.</summary>
    /// <returns>A query, a statement that replaces the transaction, and one that makes the rest of it fail.</returns>
    public virtual (string IsNeededAndSafe, string Begin, string Abort)? RestartAt(IsolationLevel level) => null;

    /// <summary>Whether a statement has failed only because its transaction had begun.</summary>
    public virtual bool FailsInTransaction(DbException exception) => exception.SqlState is "25001" or "2D000";

    /// <param name="providerName">The name of EF Core's provider. Several vendors may offer one.</param>
    public abstract bool MatchesEntityFramework(string providerName);

    /// <summary>Returns the guard for an idempotent script; null if that needs no special form.</summary>
    /// <param name="guard">The guard to create.</param>
    /// <param name="contextOptions">The context's options as EF Core logs them, which may name the server.</param>
    /// <exception cref="NotSupportedException">The server cannot create a guard in such a script.</exception>
    public virtual string? IdempotentGuardScript(TableGuard guard, IEnumerable<string> contextOptions) => null;
}
