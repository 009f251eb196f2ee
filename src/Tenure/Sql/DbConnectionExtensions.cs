using System.Data.Common;

namespace Tenure;

internal static class DbConnectionExtensions
{
    /// <summary>Returns the first value of a query without parameters; null if it has no row.</summary>
    public static async Task<object?> ReadValueAsync(
        this DbConnection connection, string query, DbTransaction? transaction, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        await using DbCommand command = connection.CreateCommand();
        command.CommandText = query;
        command.Transaction = transaction;
        return await command.ExecuteScalarAsync(cancellationToken);
    }
}
