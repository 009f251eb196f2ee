using Npgsql;
using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>Reads the server's status on the elections' own connections. Simultaneous requests share one statement.</summary>
internal sealed class ServerProbe(ElectionClient client, PostgresOptions options) : IServerProbe
{
    private static readonly PostgresServerStatements Statements = new();

    public async Task<ServerStatus?> ReadServerAsync(CancellationToken cancellationToken) =>
        await QueryAsync(Statements.ReadTimeAndIdentity, cancellationToken)
        ?? await QueryAsync(Statements.ReadTime, cancellationToken)
        ?? throw new TimeRefusedException(Statements.ReadTime);

    /// <summary>Returns null if the server refuses the statement. A refused login has the severity FATAL, and throws.</summary>
    private async Task<ServerStatus?> QueryAsync(string text, CancellationToken cancellationToken)
    {
        Statement statement = new(text, StatementKind.Single) { SharesResult = true, AwaitsBurst = false };
        Request request = client.NewRequest(
            statement, [], row => Statements.ToStatus(row, options.EffectiveConnectionString), cancellationToken);
        try
        {
            return (ServerStatus?)await client.ExecuteAsync(client.Settings.Table, request);
        }
        catch (LeaderElectionException exception)
            when (exception.InnerException is PostgresException { InvariantSeverity: not "FATAL" } error && Statements.IsRefusal(error))
        {
            return null;
        }
    }
}
