using System.Data.Common;
using System.Diagnostics;
using MySqlConnector;
using Npgsql;

namespace Tenure.Benchmarks;

/// <summary>Raises the fences of 500 of a group's 10,000 partitions, in one batch and one by one.</summary>
internal static class FenceBatches
{
    private const int Partitions = 10_000, Moved = 500;

    public static async Task<int> RunAsync(string database, string connectionString, int rounds)
    {
        await using DbConnection connection =
            database == "postgres" ? new NpgsqlConnection(connectionString) : new MySqlConnection(connectionString);
        await connection.OpenAsync();
        string group = $"benchmark-{Environment.ProcessId}";
        SqlFence fence = SqlFence.ForGroup(group);
        await fence.ProvisionAsync(connection);
        long number = 0;
        List<double> first = [], batches = [];
        for (int offset = 0; offset < Partitions / Moved; offset++) first.Add(await TimeAsync(offset, RaiseAllAsync));
        for (int round = 0; round < rounds; round++) batches.Add(await TimeAsync(round, RaiseAllAsync));
        double singly = await TimeAsync(0, async tokens =>
        {
            foreach (FencingToken token in tokens) await fence.RaiseAsync(connection, token);
        });

        Console.WriteLine($"{Moved} of {Partitions} partitions; milliseconds, min / median / max");
        Console.WriteLine($"first batch  {Takeovers.Summary(first)}\nlater batch  {Takeovers.Summary(batches)}\none by one   {singly:0}");
        return 0;

        async Task RaiseAllAsync(FencingToken[] tokens)
        {
            if (await fence.RaiseAsync(connection, tokens) is [var refusal, ..]) throw refusal;
        }

        async Task<double> TimeAsync(int offset, Func<FencingToken[], Task> raise)
        {
            number++;
            FencingToken[] tokens = [.. Enumerable.Range(0, Moved).Select(index =>
                FencingToken.Create($"{group}/{((index * (Partitions / Moved)) + offset) % Partitions}", number, "benchmark"))];
            long began = Stopwatch.GetTimestamp();
            await raise(tokens);
            return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
        }
    }
}
