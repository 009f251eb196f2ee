using System.Data.Common;

namespace Tenure;

/// <summary>What ADO.NET's base classes lack.</summary>
internal static class DbCommandExtensions
{
    public static void AddParameter(this DbCommand command, string name, object value)
    {
        DbParameter parameter = command.CreateParameter();
        parameter.ParameterName = name;
        parameter.Value = value;
        command.Parameters.Add(parameter);
    }

    /// <summary>Runs a query, and converts each row of its first result.</summary>
    public static async Task<List<T>> ReadRowsAsync<T>(
        this DbCommand query, Func<DbDataReader, T> convert, CancellationToken cancellationToken)
    {
        await using DbDataReader rows = await query.ExecuteReaderAsync(cancellationToken);
        List<T> found = [];
        while (await rows.ReadAsync(cancellationToken)) found.Add(convert(rows));
        return found;
    }
}
