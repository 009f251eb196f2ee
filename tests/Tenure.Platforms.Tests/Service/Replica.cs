using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Tenure.Platforms.Tests;

/// <summary>A service with a fenced leader and a job on PostgreSQL. It prints what happens to it.</summary>
internal static class Replica
{
    public static async Task RunAsync(string connection, string election, string schedule, string zone, FencingToken? formerToken)
    {
        await using NpgsqlDataSource database = NpgsqlDataSource.Create(connection);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Logging.AddSimpleConsole(console => console.SingleLine = true);
        builder.Services.AddLeaderElection(election, Configure)
            .UsePostgres(database)
            .WithSqlFence(_ => database)
            .RunWhileLeader(async (services, leadership, lost) =>
            {
                SqlFence fence = services.GetRequiredService<SqlFence>();
                if (formerToken is not null) await WriteAsync(fence, database, formerToken, lost);
                await WriteAsync(fence, database, leadership.Token, lost);
                await Task.Delay(Timeout.Infinite, lost);
            });
        builder.Services.AddTenure($"shop_{election}").WithoutDatabase(jobs => jobs.UsePostgres(database).Configure(Configure))
            .AddJob<IServiceProvider>(
                $"job_{election}", schedule, (_, lost) => Console.Out.WriteLineAsync("ran the job", lost), job => job.TimeZone = zone);

        await builder.Build().RunAsync();
        Console.WriteLine("stopped");
    }

    /// <summary>An emulated process on a busy machine needs a long lease. With the fast takeover, no test waits for its end.</summary>
    private static void Configure(LeaderElectionOptions options)
    {
        options.LeaseDuration = TimeSpan.FromSeconds(60);
        options.FastTakeover = true;
        options.FastTakeoverEndpoint = new IPEndPoint(IPAddress.Loopback, 0);
    }

    private static async Task WriteAsync(SqlFence fence, NpgsqlDataSource database, FencingToken token, CancellationToken lost)
    {
        try
        {
            await fence.ExecuteAsync(
                database,
                token,
                async (connection, _, cancellationToken) =>
                {
                    await using NpgsqlCommand insert =
                        new($"INSERT INTO {token.Scope} VALUES ({token.Number})", (NpgsqlConnection)connection);
                    await insert.ExecuteNonQueryAsync(cancellationToken);
                },
                lost);
            Console.WriteLine($"wrote {token}");
        }
        catch (FenceRefusedException)
        {
            Console.WriteLine($"refused {token}");
        }
    }
}
