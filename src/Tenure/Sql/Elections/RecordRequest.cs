using System.Data.Common;

namespace Tenure.Sql;

/// <summary>A request of a <see cref="SqlRecord"/>.</summary>
/// <param name="execute">Returns a result for each of the batch's rows.</param>
internal sealed class RecordRequest(Statement statement, RecordTable table, Func<DbConnection, RecordRow[], object?[]> execute)
    : Request(statement)
{
    /// <summary>Stands for any query that serves only one request.</summary>
    public static readonly Statement Query = new("", StatementKind.Read) { IsBatched = false, AwaitsBurst = false };

    public RecordRow Row { get; init; }

    protected override bool ExpiresInFlight => false;

    public override object?[] Execute(DbConnection connection, List<Request> batch)
    {
        try
        {
            return execute(connection, [.. batch.Select(request => ((RecordRequest)request).Row)]);
        }
        catch (Exception exception) when (exception is not DbException error || table.Provider.Classify(error) != SqlErrorKind.NoTable)
        {
            // The request's commit may not have run, and the next connection may lead to another server.
            connection.Close();
            throw;
        }
    }
}
