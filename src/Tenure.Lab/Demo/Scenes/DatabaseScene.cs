using Npgsql;
using Tenure.Lab.Demo.Checks;
using Tenure.Lab.Demo.Events;
using Tenure.Lab.Demo.Workers;

namespace Tenure.Lab.Demo.Scenes;

/// <summary>The same late write as in <see cref="PauseScene"/>, in a transaction on PostgreSQL.</summary>
internal sealed class DatabaseScene : IScene, IAsyncDisposable
{
    private DemoDatabase? _server;

    public string Name => "database";

    public string Story => "The pause again, with the records in a table of PostgreSQL and the fence in the same transaction.";

    public async Task PlayAsync(Stage stage)
    {
        _server = await DemoDatabase.StartAsync(stage.Cancel);
        await using NpgsqlDataSource database = NpgsqlDataSource.Create(_server.ConnectionString);
        DatabaseRecords records = new(database);
        await records.ProvisionAsync();

        int from = stage.Chronicle.Position;
        foreach (WorkerProcess worker in stage.Workers) worker.Order($"{WorkerOrder.Database} {_server.ConnectionString}");
        stage.Act(DemoAction.Moved, "all workers", "they write to PostgreSQL now");
        await stage.SeeAsync<Acknowledged>(from, record => record.Database, "a worker writes to PostgreSQL");

        LateWrite late = await LateWrite.StageAsync(stage, fenced: true);
        const string Refusal = "the late transaction is refused";
        Refused refused = await stage.SeeAsync<Refused>(late.Woken, refused => refused.Worker == late.Sleeper.Name, Refusal);
        stage.Check(
            Refusal,
            refused.Presented == late.Before.Token && refused.Highest == late.Next.Token,
            $"token {refused.Presented}, after {refused.Highest}");
        await late.CheckLossAsync(stage);

        Acknowledged[] acknowledged = [.. stage.Chronicle.All.OfType<Acknowledged>().Where(record => record.Database)];
        string? fault = RecordAudit.FindFault(acknowledged, await records.ReadAsync());
        stage.Check(
            "no acknowledged row is lost",
            fault is null,
            fault ?? $"{acknowledged.Length} acknowledged, all in the table, in order and once");
    }

    /// <summary>The workers use the database until they end.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
    }
}
