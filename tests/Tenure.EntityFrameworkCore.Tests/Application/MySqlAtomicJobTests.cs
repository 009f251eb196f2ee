using System.Data;
using System.Data.Common;
using Dapper;

namespace Tenure.EntityFrameworkCore.Tests;

public sealed class MariaAtomicJobTests(MariaDatabase database) : AtomicJobTests(database), IClassFixture<MariaDatabase>
{
    [SkippableFact]
    public Task Another_isolation_level_is_refused() => AssertLevelIsRefusedAsync();

    [SkippableFact]
    public async Task A_change_of_the_schema_is_refused()
    {
        await using AtomicHost host = new(Database);

        await AssertRefusedAsync(host, "cannot run TRUNCATE", job => job.Connection.ExecuteAsync("TRUNCATE orders"));
    }

    [SkippableTheory]
    [InlineData("SET autocommit = 0")]
    [InlineData("SET @@session.autocommit := FALSE")]
    [InlineData("SET sql_notes = 1, LOCAL autocommit = 'OFF'")]
    public async Task Switching_autocommit_off_is_refused(string text)
    {
        await using AtomicHost host = new(Database);

        await AssertRefusedAsync(host, "cannot run SET", job => job.Connection.ExecuteAsync($"{text}; SET autocommit = 1"));
    }

    [SkippableTheory]
    [InlineData("MyISAM", "INSERT INTO visits VALUES (2)")]
    [InlineData("Aria", "insert ignore `visits` values (2)")]
    [InlineData("MEMORY", "REPLACE INTO {0}.visits VALUES (2)")]
    [InlineData("MyISAM", "DO 0; UPDATE `{0}`.`visits` AS `v` SET `v`.`id` = 2")]
    [InlineData("MyISAM", "DELETE FROM visits")]
    [InlineData("MyISAM", "DELETE `v`\nFROM `visits` AS `v`")]
    public async Task A_write_to_a_table_that_cannot_roll_back_is_refused_until_that_is_converted(string engine, string write)
    {
        await using AtomicHost host = new(Database);
        await host.StartAsync(async job =>
        {
            await job.Shop.AddOrderAsync("job");
            await job.Shop.Database.ExecuteSqlRawAsync(write.Replace("{0}", job.Connection.Database));
        });
        await using Shop shop = Database.Open();
        DbConnection other = shop.Database.GetDbConnection();
        await other.ExecuteAsync($"CREATE OR REPLACE TABLE visits ENGINE = {engine} SELECT 1 AS id");

        Exception refusal = await Should.ThrowAsync<InvalidOperationException>(host.Tester.RunJobAsync(host.Name));

        refusal.Message.ShouldContain($"cannot write to visits, whose engine is {engine} instead of InnoDB");
        (await other.QueryAsync<int>("SELECT id FROM visits")).ShouldBe([1]);
        await other.ExecuteAsync("ALTER TABLE visits ENGINE = InnoDB");
        await host.Tester.RunJobAsync(host.Name);
        (await Database.ReadAsync()).ShouldBe(["seed", "job"]);
    }

    [SkippableFact]
    public async Task A_table_that_cannot_roll_back_may_be_read_and_may_have_the_name_of_a_column()
    {
        await using AtomicHost host = new(Database);
        await host.StartAsync(job => job.Connection.ExecuteAsync(
            "INSERT INTO orders (text) SELECT word FROM text ON DUPLICATE KEY UPDATE text = 'again'"));
        await using Shop shop = Database.Open();
        await shop.Database.ExecuteSqlRawAsync("CREATE OR REPLACE TABLE text ENGINE = MyISAM SELECT 'read' AS word");

        await host.Tester.RunJobAsync(host.Name);

        (await Database.ReadAsync()).ShouldBe(["seed", "read"]);
        host.Warnings.ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_variable_concerns_no_column_or_parameter_with_its_name()
    {
        await using AtomicHost host = new(Database)
        {
            Register = services => services.AddDbContext<Shop>(options => TestContext.AllowMany(options)
                .UseMySql($"{Database.MySql.ConnectionString};AllowUserVariables=true", new MariaDbServerVersion("10.11"))),
        };

        await host.RunAsync(async job =>
        {
            await job.Connection.ExecuteAsync("SET @text = 'variable'; INSERT INTO orders (text) VALUES (@text)");
            await job.Connection.ExecuteAsync(Insert, new { text = "parameter" });
            await job.Shop.AddOrderAsync("column");
        });

        (await Database.ReadAsync()).ShouldBe(["seed", "variable", "parameter", "column"]);
    }

    [SkippableFact]
    public async Task No_statement_follows_a_procedure_that_has_committed()
    {
        await using AtomicHost host = new(Database);
        await host.StartAsync(async job =>
        {
            await job.Connection.ExecuteAsync("CALL commits()");
            await job.Shop.AddOrderAsync("after");
        });
        await using (Shop shop = Database.Open()) await shop.Database.ExecuteSqlRawAsync("CREATE PROCEDURE commits() COMMIT");

        (await Should.ThrowAsync<InvalidOperationException>(host.Tester.RunJobAsync(host.Name))).Message.ShouldContain("a procedure");

        (await Database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task No_statement_commits_by_itself_after_a_caught_deadlock()
    {
        await using AtomicHost host = new(Database);

        await AssertRefusedAsync(host, "aborted its transaction", async job =>
        {
            await using DbConnection rival = Database.Open().Database.GetDbConnection();
            await rival.OpenAsync();
            await using DbTransaction heavy = await BesideAsync(() => rival.BeginTransactionAsync().AsTask());
            // InnoDB rolls back the transaction that has changed fewer rows.
            await BesideAsync(() => rival.ExecuteAsync("INSERT INTO orders (text) SELECT 'rival' FROM seq_1_to_200", transaction: heavy));
            long theirs = await rival.ExecuteScalarAsync<long>("SELECT LAST_INSERT_ID()", transaction: heavy);
            int ours = await job.Shop.Orders.Where(order => order.Text == "before").Select(order => order.Id).SingleAsync();
            await Task.WhenAll(
                BesideAsync(() => rival.ExecuteAsync("DELETE FROM orders WHERE id = @ours", new { ours }, heavy)),
                job.Connection.ExecuteAsync("DELETE FROM orders WHERE id = @theirs", new { theirs }));
        });

        static async Task<T> BesideAsync<T>(Func<Task<T>> command)
        {
            using (Leadership.Suppress()) return await command();
        }
    }
}

[Trait("Category", "All")]
public sealed class MySqlAtomicJobTests(MySqlDatabase database) : AtomicJobTests(database), IClassFixture<MySqlDatabase>;
