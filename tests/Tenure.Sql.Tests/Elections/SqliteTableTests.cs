using System.Data.Common;
using Dapper;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;

namespace Tenure.Sql.Tests;

public sealed class SqliteTableTests(SqliteDatabase database) : TableTests(database), IClassFixture<SqliteDatabase>
{
    private readonly SqliteDatabase _database = database;

    [Theory]
    [InlineData(";Data Source=:memory:")]
    [InlineData(";Data Source=shared;Mode=Memory;Cache=Shared")]
    [InlineData(";Data Source=")]
    public async Task A_database_that_other_processes_cannot_open_is_refused(string settings) =>
        await ShouldRefuseAsync(await CandidateAsync(settings: settings), "in memory or temporary");

    [Fact]
    public async Task A_file_that_is_no_database_is_refused_and_stays_unchanged()
    {
        using TempFolder folder = new();
        string text = new('x', 2000);
        await File.WriteAllTextAsync(folder["notes"], text);

        await ShouldRefuseAsync(await CandidateAsync(settings: $";Data Source={folder["notes"]}"), "not a database");

        (await File.ReadAllTextAsync(folder["notes"])).ShouldBe(text);
    }

    [Fact]
    public async Task A_connection_that_opens_after_the_timeout_serves_the_next_request()
    {
        string text = await _database.ConnectionStringAsync() + ";Pooling=false";
        TaskCompletionSource opened = new();
        int opens = 0;
        using LeaderElection candidate = SqlElection.Create(Election, Create, new() { AttemptTimeout = TimeSpan.FromSeconds(1) });
        await Should.ThrowAsync<LeaderElectionException>(candidate.GetLeaderAsync().AsTask());

        opened.SetResult();

        await using Leadership leadership = await CampaignAsync(candidate);

        DbConnection Create()
        {
            SqliteConnection connection = new(text);
            connection.StateChange += (_, change) =>
            {
                if (change.CurrentState != System.Data.ConnectionState.Open) return;
                if (Interlocked.Increment(ref opens) > 1) throw new TimeoutException("A further connection would be as slow.");
                opened.Task.Wait(Deadline);
            };
            return connection;
        }
    }

    [Fact]
    public async Task A_factory_may_return_an_open_connection_and_its_lack_of_durability_is_named()
    {
        string text = await _database.ConnectionStringAsync() + ";Pooling=false";
        using LineLog log = new(LogLevel.Warning);
        using LeaderElection candidate = SqlElection.Create(Election, Open, loggerFactory: log);

        await using Leadership leadership = await CampaignAsync(candidate);

        await log.WaitForAsync("StoreUnsafe", "PRAGMA synchronous is below FULL");

        DbConnection Open()
        {
            SqliteConnection connection = new(text);
            connection.Open();
            connection.Execute("PRAGMA synchronous = OFF");
            return connection;
        }
    }

    [Fact]
    public async Task A_database_that_another_writer_has_locked_is_a_transient_failure()
    {
        LeaderElection candidate = await CandidateAsync(sql => sql.AttemptTimeout = TimeSpan.FromSeconds(1));
        await using DbConnection writer = await _database.OpenAsync();
        await using (await writer.BeginTransactionAsync())
        {
            var error = await Should.ThrowAsync<LeaderElectionException>(candidate.TryCampaignAsync().AsTask());
            error.IsTransient.ShouldBeTrue();
        }

        await (await CampaignAsync(candidate)).DisposeAsync();
    }
}
