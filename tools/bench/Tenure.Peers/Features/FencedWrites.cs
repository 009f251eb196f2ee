using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Peers.Jobs;

namespace Tenure.Peers.Features;

/// <summary>Times one write in a leader's work, and the same write in a service without Tenure. No statement is prepared.</summary>
internal static class FencedWrites
{
    public static Task<Times> SaveAsync(Database database, int rows) =>
        CompareAsync<Shop>(database, rows, shop => shop.SaveRowsAsync("save", DateTimeOffset.UtcNow, rows));

    public static Task<Times> DapperAsync(Database database, int rows)
    {
        string insert = Insert(rows);
        return CompareAsync<DbConnection>(database, rows, connection => connection.ExecuteAsync(insert, Values()));
    }

    public static Task<Times> TransactionAsync(Database database, int statements)
    {
        string insert = Insert(rows: 1);
        return CompareAsync<DbConnection>(database, statements, async connection =>
        {
            if (connection.State == ConnectionState.Closed) await connection.OpenAsync();
            await using DbTransaction transaction = await connection.BeginTransactionAsync();
            for (int sent = 0; sent < statements; sent++) await connection.ExecuteAsync(insert, Values(), transaction);
            await transaction.CommitAsync();
        });
    }

    private static string Insert(int rows) =>
        $"INSERT INTO effects (tick, job, half) VALUES {string.Join(", ", Enumerable.Repeat("(@tick, @job, 1)", rows))}";

    private static object Values() => new { tick = DateTime.UtcNow, job = "write" };

    private static async Task<Times> CompareAsync<T>(Database database, int rows, Func<T, Task> write) where T : class
    {
        await using AsyncServiceScope scope = database.BuildPlain().Services.CreateAsyncScope();
        T plain = scope.ServiceProvider.GetRequiredService<T>();
        TaskCompletionSource<Times> times = new(TaskCreationOptions.RunContinuationsAsynchronously);
        IHost host = database.BuildWithTenure(shop => shop.RunWhileLeader<IServiceProvider>("writes", async (services, _) =>
        {
            T fenced = services.GetRequiredService<T>();
            Task<Times> turns = Times.AlternateAsync(WritePlainAsync, () => Times.OfAsync(() => write(fenced)));
            times.SetFromTask(await Task.WhenAny(turns));
        }));
        await host.StartAsync();
        await database.WaitAsync(times.Task);
        await database.ExpectRowsAsync(2 * Times.Turns * rows);
        return await times.Task;

        // Inside a run, Tenure would check the lease before each command, on any connection.
        async Task<double> WritePlainAsync()
        {
            using (Leadership.Suppress()) return await Times.OfAsync(() => write(plain));
        }
    }
}
