using System.Data.Common;
using Dapper;
using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>The same on a server, which has sessions and users.</summary>
public abstract class ServerUnprovisionedTests<TDatabase>(TDatabase database) : UnprovisionedTests<TDatabase>(database)
    where TDatabase : Database
{
    [SkippableTheory]
    [InlineData("election")]
    [InlineData("job")]
    [InlineData("batch")]
    public async Task A_leader_that_is_paused_before_its_commit_does_not_block_the_next(string kind)
    {
        TaskCompletionSource paused = new(TaskCreationOptions.RunContinuationsAsynchronously), resumed = new();
        Backend.AfterRead = () =>
        {
            paused.SetResult();
            return resumed.Task;
        };
        (SqlFence fence, FencingToken former) = await LeadAsync(kind, lockSeconds: 1);
        Task late = RaiseAsync(kind, fence, former);
        // On a busy machine, the server may end the session before the pause.
        await Task.WhenAny(paused.Task, late).WaitAsync(Eventually.Deadline);
        Backend.AfterRead = null;

        (SqlFence next, FencingToken present) = await LeadAsync(kind);
        await RaiseAsync(kind, next, present);
        (await TokensAsync(present)).ShouldBe([present.ToString()]);
        await (await OpenAsync()).ExecuteAsync($"DELETE FROM {Table}");
        resumed.SetResult();

        await Should.ThrowAsync<Exception>(late);
        (await TokensAsync(present)).ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_job_whose_row_alone_is_lost_is_not_raised_with_others()
    {
        (SqlFence fence, FencingToken former) = await LeadAsync("job");
        (SqlFence next, FencingToken present) = await LeadAsync("job");
        await RaiseAsync("job", next, present);
        await (await OpenAsync()).ExecuteAsync($"DELETE FROM {Table} WHERE scope = 'other'");

        await Should.ThrowAsync<FenceRefusedException>(RaiseAsync("job", fence, former));

        (await TokensAsync(present)).ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_batch_adds_the_first_row_of_a_job_and_its_membership()
    {
        (SqlFence fence, FencingToken first) = await LeadAsync("job");
        await RaiseAsync("job", fence, first);
        DbConnection connection = await OpenAsync();
        await connection.ExecuteAsync($"DELETE FROM {Table} WHERE scope <> 'shop'");
        (_, FencingToken token) = await LeadAsync("job");

        (await fence.RaiseTogetherAsync(connection, [token], default)).ShouldBe(["other"]);

        (await TokensAsync(token)).ShouldBe([token.ToString()]);
        (await connection.QueryAsync<string>($"SELECT scope FROM {Table}")).ShouldBe(["shop", "other", "shop#other"], ignoreOrder: true);
    }

    [SkippableFact]
    public async Task A_batch_raises_its_other_jobs_if_the_leader_of_a_new_one_cannot_be_confirmed()
    {
        (SqlFence fence, FencingToken first) = await LeadAsync("job");
        await RaiseAsync("job", fence, first);
        (_, FencingToken known) = await LeadAsync("job");
        await using Leadership added = await Backend.WinAsync("new");
        added.Admit(new TokenOrigin("shop"));
        Backend.AfterRead = () => throw new LeaderElectionException("The backend is down.", isTransient: true);

        (await fence.RaiseTogetherAsync(await OpenAsync(), [known, added.Token], default)).ShouldBe(["other"]);

        (await TokensAsync(known)).ShouldBe([known.ToString()]);
        (await TokensAsync(added.Token)).ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task The_session_keeps_its_own_limit_for_idling()
    {
        string query = Database is PostgresDatabase ? "SHOW idle_in_transaction_session_timeout" : "SELECT CAST(@@wait_timeout AS char)";
        DbConnection connection = await OpenAsync();
        string? before = await connection.ExecuteScalarAsync<string>(query);
        (SqlFence fence, FencingToken token) = await LeadAsync("election");

        await fence.RaiseAsync(connection, token);

        (await connection.ExecuteScalarAsync<string>(query)).ShouldBe(before);
    }

    [SkippableFact]
    public async Task A_user_who_may_only_read_can_read_but_cannot_start_a_host()
    {
        string reader = await AddReaderAsync(await OpenAsync());
        await using Shop shop = Database.Open();
        shop.Database.SetConnectionString(reader);
        await shop.Database.OpenConnectionAsync();
        (SqlFence fence, FencingToken token) = await LeadAsync("election");
        using IHost host = Build(Options(), election => election.RunWhileLeader(WorkAsync), context => Use(context, reader));

        (await fence.TryRaiseAsync(shop.Database.GetDbConnection(), token, createsTables: true, default)).ShouldBeFalse();
        (await shop.Orders.CountAsync()).ShouldBe(1);
        (await Should.ThrowAsync<FenceException>(host.StartAsync())).Message.ShouldMatch(
            $"^Election 'shop': This user may not create or read the table {Table} .*: grant it that right, or set TenureOptions[^\n]*$");
    }

    /// <summary>Returns the connection string of a new user who may read the orders.</summary>
    protected abstract Task<string> AddReaderAsync(DbConnection connection);

    protected abstract void Use(DbContextOptionsBuilder options, string connectionString);
}

public sealed class PostgresUnprovisionedTests(PostgresDatabase database) : ServerUnprovisionedTests<PostgresDatabase>(database)
{
    [SkippableFact]
    public async Task A_host_starts_without_its_database_and_leads_once_that_exists()
    {
        string missing = $"{(await OpenAsync()).ConnectionString};Database={Table}";
        using IHost host = Build(Options(), election => election.RunWhileLeader(WorkAsync), context => Use(context, missing));
        await host.StartAsync();

        using IServiceScope scope = host.Services.CreateScope();
        Shop shop = scope.ServiceProvider.GetRequiredService<Shop>();
        await shop.Database.EnsureCreatedAsync();

        await Eventually.IsTrueAsync("the work has written", token => shop.Orders.AnyAsync(token));
        await host.StopAsync();
    }

    [SkippableTheory]
    [InlineData("SET default_transaction_read_only = on")]
    [InlineData("SET search_path = nowhere")]
    public async Task A_session_that_cannot_create_the_tables_can_read(string setting)
    {
        DbConnection connection = await OpenAsync();
        await connection.ExecuteAsync(setting);
        (SqlFence fence, FencingToken token) = await LeadAsync("election");

        (await fence.TryRaiseAsync(connection, token, createsTables: true, default)).ShouldBeFalse();
    }

    protected override async Task<string> AddReaderAsync(DbConnection connection)
    {
        await connection.ExecuteAsync("CREATE ROLE reader LOGIN; GRANT SELECT ON orders TO reader");
        return $"{connection.ConnectionString};Username=reader";
    }

    protected override void Use(DbContextOptionsBuilder options, string connectionString) => options.UseNpgsql(connectionString);
}

[Trait("Category", "All")]
public abstract class MySqlUnprovisionedTests<TDatabase>(TDatabase database) : ServerUnprovisionedTests<TDatabase>(database)
    where TDatabase : Database
{
    protected override async Task<string> AddReaderAsync(DbConnection connection)
    {
        await using Shop admin = Database.Open();
        string usual = admin.Database.GetConnectionString()!;
        admin.Database.SetConnectionString($"{usual};User ID=root;Password=");
        await admin.Database.GetDbConnection().ExecuteAsync("CREATE USER reader@'127.0.0.1'; GRANT SELECT ON orders TO reader@'127.0.0.1'");
        return $"{usual};User ID=reader;Password=";
    }
}

public sealed class MariaDbUnprovisionedTests(MariaDatabase database) : MySqlUnprovisionedTests<MariaDatabase>(database)
{
    protected override void Use(DbContextOptionsBuilder options, string connectionString) =>
        options.UseMySql(connectionString, new MariaDbServerVersion("10.11"));
}

public sealed class MySqlUnprovisionedTests(MySqlDatabase database) : MySqlUnprovisionedTests<MySqlDatabase>(database)
{
    protected override void Use(DbContextOptionsBuilder options, string connectionString) => options.UseMySQL(connectionString);
}
