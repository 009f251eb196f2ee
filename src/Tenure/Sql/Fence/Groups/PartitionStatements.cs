using System.Data.Common;
using System.Globalization;

namespace Tenure;

/// <summary>The statements on many rows of a table of fences at once.</summary>
/// <remarks>
/// The parameter <c>@batch</c> is a list of rows with a scope, a number and a token, sorted by scope. So the
/// text of a statement does not depend on the partitions.
/// </remarks>
/// <param name="table">The name of the table of fences.</param>
internal abstract class PartitionStatements(string table)
{
    protected const string Columns = "fence.format, fence.number, fence.token, fence.scope";

    /// <summary>The statement raises only a row of this version that has an older token.</summary>
    protected static readonly string IsBehind = $"fence.number < wanted.number AND fence.format = {FenceRow.CurrentFormat}";

    /// <summary>Selects those rows of the batch that exist. Empty results may come first.</summary>
    public abstract string Read { get; }

    /// <summary>Selects the rows whose scope begins with <c>@scope</c>.</summary>
    public virtual string List => $"SELECT {Columns} FROM {table} AS fence WHERE substr(scope, 1, length(@scope)) = @scope";

    /// <summary>Selects the one of them with the highest number.</summary>
    public virtual string ReadHighest => $"{List} ORDER BY number DESC LIMIT 1";

    /// <summary>Creates the rows that do not exist, without a token. It ends like <see cref="FenceTable.Raise"/>.</summary>
    public abstract string Create { get; }

    /// <summary>Creates the rows that do not exist, with their tokens, and does not commit. Null if they must be provisioned.</summary>
    public virtual string? Add => null;

    /// <summary>
    /// Stores the tokens in all rows that no transaction has locked. It does not wait for a row, so two batches cannot
    /// deadlock. It ends like <see cref="FenceTable.Raise"/>.
    /// </summary>
    public abstract string Raise { get; }

    /// <summary>Selects at least those scopes that have <see cref="FenceTable.Stragglers"/>; null without sessions.</summary>
    public virtual string? Marked => null;

    /// <summary>
    /// Creates or raises the free rows of jobs, with their memberships, if the set <c>@scope</c> has a fence. It commits, and selects
    /// as <c>scope</c> those of the jobs that are not <see cref="Marked"/>. Null if each job needs its own raise.
    /// Unless <c>@trusted</c> is true, it skips the jobs whose rows are missing or empty. A row that has its token counts as raised.
    /// </summary>
    public virtual string? RaiseJobs => null;

    /// <summary>
    /// Precedes <see cref="RaiseJobs"/>, which then only raises, if that could not look at rows without waiting for them. It selects
    /// the jobs that qualify, and whether <see cref="AddJobs"/> must create their rows.
    /// </summary>
    public virtual string? FindJobs => null;

    /// <summary>Creates the rows of jobs with their tokens, and their memberships, unless they exist. It does not commit.</summary>
    public virtual string? AddJobs => null;

    /// <summary>The batch as a table with the name <c>wanted</c>.</summary>
    protected abstract string Wanted { get; }

    protected string Table => table;

    /// <summary>The columns and the values of new rows.</summary>
    protected string NewRows => $"(scope, format, number) SELECT scope, {FenceRow.CurrentFormat}, 0 FROM {Wanted}";

    protected string NewRowsWithTokens =>
        $"(scope, format, number, token) SELECT scope, {FenceRow.CurrentFormat}, number, token FROM {Wanted}";

    /// <summary>Sets the value of <c>@batch</c>.</summary>
    public virtual void SetBatch(DbParameter parameter, IEnumerable<FencingToken> tokens) => parameter.Value = Json(tokens);

    /// <summary>Percent-encoded text needs no escaping.</summary>
    protected static string Json(IEnumerable<FencingToken> tokens)
    {
        IEnumerable<string> rows = tokens.Select(token => string.Create(
            CultureInfo.InvariantCulture,
            $$"""{"scope":"{{Uri.EscapeDataString(token.Scope)}}","number":{{token.Number}},"token":"{{token}}"}"""));
        return $"[{string.Join(',', rows)}]";
    }
}
