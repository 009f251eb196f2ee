using System.Data.Common;
using Npgsql;
using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>
/// A call of a statement whose parameters are all text. A batched statement gets an array for each parameter, with one element for
/// each request. The first column of its result is the request's position in these arrays, counted from 1.
/// </summary>
/// <param name="read">Makes the request's result of its row. Without a row, the result is null.</param>
internal sealed class PostgresRequest(Statement statement, string[] values, Func<NpgsqlDataReader, object> read) : Request(statement)
{
    /// <summary>How long a statement may continue after its timeout. Then Npgsql cancels it and closes the connection.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private string[] Values => values;

    private Func<NpgsqlDataReader, object> Read => read;

    public override bool CanShareWith(Request other) =>
        base.CanShareWith(other) && (!Statement.SharesResult || values.SequenceEqual(((PostgresRequest)other).Values));

    /// <remarks>
    /// It must remain a single statement. Npgsql writes all further statements of a command or an <see cref="NpgsqlBatch"/>
    /// on the thread pool, even in its synchronous API.
    /// </remarks>
    public override object?[] Execute(DbConnection connection, List<Request> batch)
    {
        PostgresRequest[] requests = [.. batch.Cast<PostgresRequest>()];
        using NpgsqlCommand command = new(Statement.Text, (NpgsqlConnection)connection)
        {
            CommandTimeout = (int)Math.Ceiling((Timeout + Grace).TotalSeconds),
        };
        foreach (int column in Enumerable.Range(0, values.Length))
        {
            command.Parameters.Add(Statement.IsBatched
                ? new NpgsqlParameter<string[]> { TypedValue = [.. requests.Select(request => request.Values[column])] }
                : new NpgsqlParameter<string> { TypedValue = values[column] });
        }

        object?[] results = new object?[requests.Length];
        using NpgsqlDataReader reader = command.ExecuteReader();
        while (reader.Read())
        {
            int index = Statement.IsBatched ? (int)reader.GetInt64(0) - 1 : 0;
            results[index] = requests[index].Read(reader);
        }

        if (Statement.SharesResult) Array.Fill(results, results[0]);
        return results;
    }
}
