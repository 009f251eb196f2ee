using System.Diagnostics;
using Npgsql;

namespace Tenure.Postgres;

/// <summary>Executes one statement for several requests, with blocking I/O.</summary>
/// <remarks>
/// It must remain a single statement. Npgsql writes all further statements of a command or an <see cref="NpgsqlBatch"/>
/// on the thread pool, even in its synchronous API.
/// </remarks>
internal static class RequestBatch
{
    /// <summary>How long a statement may continue after its timeout. Then Npgsql cancels it and closes the connection.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    /// <summary>Returns the result of each request, after the statement has committed.</summary>
    public static object?[] Execute(NpgsqlConnection connection, List<Request> requests)
    {
        Request first = requests[0];
        bool isBatched = first.Statement.IsBatched;
        using Activity untraced = Untraced.Start();
        using NpgsqlCommand command = new(first.Statement.Text, connection)
        {
            CommandTimeout = (int)Math.Ceiling((first.Timeout + Grace).TotalSeconds),
        };
        foreach (int column in Enumerable.Range(0, first.Values.Length))
        {
            command.Parameters.Add(isBatched
                ? new NpgsqlParameter<string[]> { TypedValue = [.. requests.Select(request => request.Values[column])] }
                : new NpgsqlParameter<string> { TypedValue = first.Values[column] });
        }

        object?[] results = new object?[requests.Count];
        using NpgsqlDataReader reader = command.ExecuteReader();
        while (reader.Read())
        {
            int index = isBatched ? (int)reader.GetInt64(0) - 1 : 0;
            results[index] = requests[index].Read(reader);
        }

        if (first.Statement.SharesResult) Array.Fill(results, results[0]);
        return results;
    }
}
