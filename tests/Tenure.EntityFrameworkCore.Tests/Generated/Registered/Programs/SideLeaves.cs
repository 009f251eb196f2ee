using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>The connections that Tenure cannot wrap. A singleton's scope has the driver's own data source.</summary>
internal enum Outside { DriversSource, NewConnection, SourceOfBus }

/// <summary>
/// The statements beside the fence. They write memos, which the judge counts by themselves, and read only what no program changes.
/// The memo of a deliberate write is negative.
/// </summary>
internal static class SideLeaves
{
    public const string Marker = "beside the fence";

    public static string[] Queries { get; } =
    [
        "SELECT count(*) FROM totals",
        "WITH books AS (SELECT id FROM totals) SELECT count(*) FROM books",
        "/* update */ SELECT count(*) FROM totals WHERE 'delete' <> ''",
    ];

    public static Step Read(Outside way, string query) => new($"{Marker}, read with {way}: {query}", async client =>
    {
        await using DbConnection connection = Connect(client, way);
        // The program never changes the number of totals, but Tenure sees only the table's name.
        if (client.Execution.Mark() > 0) client.Execution.Provoke(Cause.OutsideRead, isCertain: false);
        client.Mix(await connection.ExecuteScalarAsync<int>(query));
    });

    public static Step Write(Outside way, int label, bool hasTransaction, bool isSync) => new(
        $"{Marker}, write memo {label} with {way}{(hasTransaction ? " in a transaction" : "")}{(isSync ? ", synchronously" : "")}",
        async client =>
        {
            await using DbConnection connection = Connect(client, way);
            await connection.OpenAsync();
            await using DbTransaction? transaction = hasTransaction ? await connection.BeginTransactionAsync() : null;
            client.Execution.Provoke(Cause.OutsideWrite);
            await (client.Plan.Setup.Engine == Engine.Sqlite ? InsertAsync() : client.Execution.RequireLeaseAsync(InsertAsync));
            if (transaction is not null) await transaction.CommitAsync();

            async Task<int> InsertAsync() => isSync
                ? connection.Execute(Insert(label), transaction: transaction)
                : await connection.ExecuteAsync(Insert(label), transaction: transaction);
        });

    /// <param name="way">Null for a way of the container.</param>
    /// <param name="label">Its position.</param>
    /// <param name="isContext">Otherwise the container's way is its <c>DbConnection</c>.</param>
    public static Step Suppressed(Outside? way, int label, bool isContext) => new(
        $"{Marker}, write memo {-label} in Suppress with {way?.ToString() ?? (isContext ? "a context" : "the container's connection")}",
        async client =>
        {
            try
            {
                using IDisposable? suppressed = Leadership.Suppress();
                await using AsyncServiceScope scope = Blocks.NewScope(client);
                await using DbConnection? own = way is null ? null : Connect(client, way.Value);
                await (way is null && isContext
                    ? scope.ServiceProvider.GetRequiredService<Branch>().Database.ExecuteSqlRawAsync(Insert(-label))
                    : (own ?? scope.ServiceProvider.GetRequiredService<DbConnection>()).ExecuteAsync(Insert(-label)));
                client.Execution.DeliberateMemos.Enqueue(-label);
            }
            catch (FenceRefusedException refusal)
            {
                client.Execution.Attempt!.Report("suppressed-write", $"was refused: {refusal.Message}");
                throw;
            }
        });

    private static string Insert(int memo) => FormattableString.Invariant($"INSERT INTO scratch VALUES ({memo})");

    private static DbConnection Connect(Client client, Outside way)
    {
        if (way == Outside.DriversSource) return client.Endpoint.Source.CreateConnection();
        if (way == Outside.NewConnection) return client.Execution.Lane.Server.NewConnection(client.Endpoint.ConnectionString);
        using AsyncServiceScope scope = client.Services.GetRequiredService<Bus>().CreateScope();
        return scope.ServiceProvider.GetRequiredService<DbDataSource>().CreateConnection();
    }
}
