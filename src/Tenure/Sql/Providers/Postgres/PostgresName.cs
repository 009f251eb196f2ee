using System.Text;

namespace Tenure;

/// <summary>The rules for the name of a schema, a table or a role on PostgreSQL.</summary>
internal static class PostgresName
{
    /// <summary>PostgreSQL shortens longer names, and two names could become the same.</summary>
    public const int MaxBytes = 63;

    public static bool IsValid(string? name) =>
        !string.IsNullOrEmpty(name) && Encoding.UTF8.GetByteCount(name) <= MaxBytes && !name.Any(char.IsControl);

    public static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    public static string Quote(string schema, string table) => $"{Quote(schema)}.{Quote(table)}";

    /// <param name="name">The name to check.</param>
    /// <param name="subject">What it names.</param>
    /// <param name="suffix">What Tenure appends to it for another name.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    public static string Checked(string name, string subject, string suffix = "") =>
        name.Length > 0 && IsValid(name + suffix) ? name : throw new ArgumentException(
            $"'{name.ReplaceLineEndings(" ")}' cannot name {subject}: "
            + $"it must have 1 to {MaxBytes - suffix.Length} bytes and no control characters.");
}
