using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>A user of the template deletes the SQLite database to start again, and follows the advice.</summary>
public sealed class DeletedDatabaseTests(OnSqlite server) : IClassFixture<OnSqlite>
{
    [Fact]
    public async Task The_advice_names_the_file_of_the_elections_and_deleting_it_ends_the_problem()
    {
        NewDatabase database = await server.NewDatabaseAsync();
        database = database with { ConnectionString = $"{database.ConnectionString};Pooling=false" };
        await using (Replica first = await StartAsync(database)) await RunJobAsync(first);
        File.Delete(new SqliteConnectionStringBuilder(database.ConnectionString).DataSource);

        string advice;
        await using (Replica second = await StartAsync(database))
        {
            advice = await Eventually.HasAsync(
                "the loss is logged", _ => Task.FromResult(second.Log.Texts.FirstOrDefault(line => line.Contains("reports effects_lost"))));
            await Eventually.IsTrueAsync(
                "the health check has advice too",
                async _ => (await second.CheckHealthAsync()).Entries.Values.Any(check => $"{check.Description}".Contains("MapTenure")));
        }

        advice.ShouldMatch(@"stop all replicas and delete '.*\.tenure\.db' too");
        File.Delete(Regex.Match(advice, "delete '(.*)' too").Groups[1].Value);

        await using Replica third = await StartAsync(database);
        await RunJobAsync(third);
        (await third.Job("report").GetStatusAsync()).ShouldNotBeNull().LostTicks.ShouldBeEmpty();
        (await third.CheckHealthAsync()).Status.ShouldBe(HealthStatus.Healthy);
        (await database.ReadAsync()).ShouldBe(["report"]);
    }

    private static Task<Replica> StartAsync(NewDatabase database) => database.StartAsync(services => services.AddTenure<Shop>("shop")
        .MigrateAtStartup().AddAtomicJob<Clerk>("report", "@never", (clerk, _, _) => clerk.WriteAsync("report")));

    private static async Task RunJobAsync(Replica replica)
    {
        await replica.Job("report").RunNowAsync();
        await Eventually.IsTrueAsync(
            "the run has succeeded",
            async token => (await replica.Job("report").GetHistoryAsync(token)).Any(run => run.Result == RunResult.Succeeded));
    }
}
