using System.Data.Common;
using System.Diagnostics;
using Npgsql;

namespace Tenure.Peers;

/// <summary>A leader's write. Returns false if the resource refused it.</summary>
internal delegate Task<bool> Write();

/// <summary>
/// The process that campaigns. It prints "ready" with its process ids, and "leads" when it has won. Then it writes once
/// for each line of its input, without checking its leadership: it stands for a leader that has just passed that check.
/// </summary>
internal sealed class Candidate(string election, Addresses addresses)
{
    private readonly List<object> _kept = [];

    public string Election => election;

    public Addresses Addresses => addresses;

    public NpgsqlDataSource Database => field ??= NpgsqlDataSource.Create(addresses.Postgres);

    public async Task<int> RunAsync(Contender contender)
    {
        Write write = await contender.LeadAsync(this);
        Console.WriteLine("leads");
        while (await Task.Run(Console.ReadLine) is not null) Console.WriteLine(await write() ? "accepted" : "refused");
        GC.KeepAlive(_kept);
        return 0;
    }

    /// <summary>Keeps an object alive, because the finalizer of a lock's handle releases the lock.</summary>
    public T Keep<T>(T value) where T : class
    {
        _kept.Add(value);
        return value;
    }

    /// <param name="holder">A child process that holds the lock, and so must get the same signals.</param>
    public static void ReportReady(Process? holder = null) =>
        Console.WriteLine($"ready {Environment.ProcessId} {holder?.Id}");

    public async Task<bool> WriteUnfencedAsync()
    {
        await using NpgsqlConnection connection = await Database.OpenConnectionAsync();
        await InsertAsync(connection);
        return true;
    }

    public async Task InsertAsync(DbConnection connection)
    {
        await using DbCommand insert = connection.CreateCommand();
        insert.CommandText = "INSERT INTO writes VALUES ($1)";
        insert.Parameters.Add(new NpgsqlParameter { Value = election });
        await insert.ExecuteNonQueryAsync();
    }
}
