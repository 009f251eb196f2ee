namespace Tenure;

/// <summary>What the statements of fences and elections on SQL Server have in common.</summary>
internal static class SqlServer
{
    /// <summary>
    /// Lets each statement commit by itself, whatever the server's defaults are and whatever isolation level a pooled
    /// session has kept. The driver sends a batch with parameters through sp_executesql, which restores the settings.
    /// </summary>
    public const string Autocommit =
        "SET IMPLICIT_TRANSACTIONS OFF; SET XACT_ABORT ON; SET TRANSACTION ISOLATION LEVEL READ COMMITTED;";

    /// <summary>
    /// Puts a table without a schema into <c>dbo</c>. Without a schema, users with different default schemas would each have a table of
    /// their own.
    /// </summary>
    public static string Qualify(string table) =>
        table.Contains('.', StringComparison.Ordinal) ? table : $"dbo.{table}";

    /// <summary>Another process may create the table between the two steps (error 2714).</summary>
    public static string CreateIfMissing(string table, string columns) => $"""
        BEGIN TRY IF OBJECT_ID('{table}', 'U') IS NULL CREATE TABLE {table} (
            {columns}
        ) END TRY BEGIN CATCH IF ERROR_NUMBER() <> 2714 THROW; END CATCH
        """;
}
