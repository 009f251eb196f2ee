using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>The databases and connection pools for one trial at a time. Reusing them makes a trial cheap.</summary>
internal sealed class Lane(Server server, string name) : IAsyncDisposable
{
    public const string Election = "ledger";
    public const string Group = "shards";

    /// <summary>More than the writes of any trial.</summary>
    private const int BlankRows = 200;

    private int _trials;

    public Server Server => server;

    public Relay? Relay { get; } = server.StartRelay();

    /// <summary>For the first replica.</summary>
    public Dictionary<Place, Endpoint> Relayed { get; } = [];

    /// <summary>For the successor and the judge.</summary>
    public Dictionary<Place, Endpoint> Direct { get; } = [];

    /// <summary>A host that outlives its trial.</summary>
    public IAsyncDisposable? Host { get; set; }

    public async Task DismissHostAsync()
    {
        if (Host is not null) await Host.DisposeAsync();
        Host = null;
    }

    public async Task CreateEmptyAsync(Place place)
    {
        await server.CreateAsync(name, place);
        (Direct[place], Relayed[place]) = (server.Connect(name, place, relay: null), server.Connect(name, place, Relay));
    }

    public async Task CreateLedgerAsync(Place place)
    {
        await CreateEmptyAsync(place);
        await using DbConnection connection = await Direct[place].Source.OpenConnectionAsync();
        string blanks = string.Join(", ", Enumerable.Range(1, BlankRows).Select(number => $"({-number}, 0, '')"));
        foreach (string table in Ledger.Tables)
        {
            await connection.ExecuteAsync($"""
                CREATE TABLE {table} (id {server.KeyType} PRIMARY KEY, trial integer NOT NULL, label varchar(20) NOT NULL);
                CREATE INDEX {table}_trial ON {table} (trial);
                INSERT INTO {table} VALUES {blanks}
                """);
        }

        await GuardAsync(connection, new SqlFence(Election), Ledger.ElectionTable);
        await GuardAsync(connection, SqlFence.ForGroup(Group), Ledger.GroupTable);
    }

    /// <summary>Returns the trial's number. It must not inherit a dead connection, or its seed would not reproduce it.</summary>
    public int BeginTrial()
    {
        if (Relay?.HasUnnoticedLoss == true)
        {
            foreach (Endpoint endpoint in Relayed.Values) endpoint.ClearPools?.Invoke();
        }

        Relay?.Reset();
        return ++_trials;
    }

    public async Task<HashSet<string>> ReadAsync(Place place, int trial)
    {
        await using DbConnection connection = Direct[place].Source.CreateConnection();
        return [.. await connection.QueryAsync<string>(Ledger.SelectLabels, new { trial })];
    }

    public async ValueTask DisposeAsync()
    {
        await DismissHostAsync();
        foreach (Endpoint endpoint in Direct.Values.Concat(Relayed.Values))
        {
            endpoint.ClearPools?.Invoke();
            await endpoint.Source.DisposeAsync();
        }

        Relay?.Dispose();
    }

    private async Task GuardAsync(DbConnection connection, SqlFence fence, string table)
    {
        await fence.ProvisionAsync(connection);
        await connection.ExecuteAsync(fence.GuardScript(server.Dialect, table));
    }
}
