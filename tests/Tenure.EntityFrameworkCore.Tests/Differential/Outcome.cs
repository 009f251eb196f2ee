using System.Collections;
using System.Data.Common;
using System.Globalization;
using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using MySqlConnector;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

/// <summary>What a run of a use has returned or thrown, and the rows of all tables afterwards.</summary>
internal sealed record Outcome(string? Value, Exception? Error, string[] Rows)
{
    public string Result => Error is null ? $"returns {Value}" : $"throws {Describe(Error)}";

    public static string Show(object? value) => value switch
    {
        null => "null",
        DBNull => "DBNull",
        string text => text,
        ITuple tuple => $"({string.Join(", ", Enumerable.Range(0, tuple.Length).Select(index => Show(tuple[index])))})",
        IEnumerable values => $"[{string.Join(", ", values.Cast<object?>().Select(Show))}]",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    /// <summary>A database's error is known by its code, because its text can name a session.</summary>
    public static string Describe(Exception error) => error switch
    {
        MySqlException mySql => $"{nameof(MySqlException)} {mySql.Number}",
        SqliteException sqlite => $"{nameof(SqliteException)} {sqlite.SqliteExtendedErrorCode}",
        DbException { SqlState: { } state } => $"{error.GetType().Name} {state}",
        OperationCanceledException => nameof(OperationCanceledException),
        { InnerException: DbException cause } => $"{error.GetType().Name} of {Describe(cause)}",
        _ => $"{error.GetType().Name} '{error.Message}'",
    };

    public bool IsSameAs(Outcome other) => Result == other.Result && Rows.SequenceEqual(other.Rows);

    /// <summary>Shows the result, and the rows that another outcome lacks.</summary>
    public string Beside(Outcome other)
    {
        string cause = Error is DbException or { InnerException: not null } ? $" ({Error.GetBaseException().Message})" : "";
        string rows = Rows.SequenceEqual(other.Rows) ? "" : $", rows {Show(Rows.Except(other.Rows))}";
        return $"{Result}{cause}{rows}".ReplaceLineEndings(" ");
    }
}
