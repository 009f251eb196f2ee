using System.Text;

namespace Tenure;

/// <summary>Parts of queries on the information schema of MariaDB and MySQL. A table is written as in SQL.</summary>
internal static class MySqlCatalog
{
    /// <summary>A query for the names and engines of tables without transactions. A condition must follow.</summary>
    public const string WithoutRollback = """
        SELECT table_name, engine FROM information_schema.tables WHERE table_type <> 'SEQUENCE'
            AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO') AND
        """;

    /// <remarks>With both names as constants, MariaDB opens only this table.</remarks>
    public static string Is(string table) => $"table_schema = {SchemaOf(table)} AND table_name = {NameOf(table)}";

    public static string SchemaOf(string table) =>
        SqlName.Parse(table).Schema is [.. string schema, '.'] ? NameOf(schema) : "DATABASE()";

    public static string NameOf(string table) => Text(SqlName.Parse(table).Text);

    /// <summary>The constant means the same in every SQL mode.</summary>
    public static string Text(string text) => text.AsSpan().ContainsAny('\\', '\'')
        ? $"_utf8mb4 x'{Convert.ToHexString(Encoding.UTF8.GetBytes(text))}'"
        : $"'{text}'";
}
