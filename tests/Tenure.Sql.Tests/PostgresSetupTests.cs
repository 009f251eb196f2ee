using System.Data.Common;
using Dapper;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>Roles, policies and standbys that keep a fence from being raised.</summary>
public sealed class PostgresSetupTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>
{
    private readonly string _name = $"setup_{Guid.NewGuid():n}";

    private SqlFence Fence => new(_name, new SqlFenceOptions { Table = _name });

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Liveness")]
    public async Task A_user_that_logs_in_with_another_role_ends_its_own_sessions(bool isRaisedByElection)
    {
        await ProvisionAsync($"CREATE ROLE {_name}_app; GRANT ALL ON SCHEMA public TO {_name}_app; "
            + $"GRANT {_name}_app TO {_name}; ALTER ROLE {_name} SET role = {_name}_app");
        await using DbConnection former = await OpenAsUserAsync(), next = await OpenAsUserAsync();
        using LeaderElection election = PostgresElection.Create(
            _name, new()
            {
                ConnectionString = $"{await database.ConnectionStringAsync()};Username={_name}",
                Table = $"{_name}_election",
                FenceTable = _name,
            });
        FencingToken old;
        await using (Leadership first = await election.CampaignAsync()) old = first.Token;
        DbTransaction open = await Fence.BeginTransactionAsync(former, old);

        if (isRaisedByElection) await (await election.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline)).DisposeAsync();
        else await Fence.RaiseAsync(next, Token(old.Number + 1));

        await Should.ThrowAsync<DbException>(open.CommitAsync());
        (await next.ExecuteScalarAsync<string>("SELECT current_user::text")).ShouldBe($"{_name}_app");
    }

    [SkippableFact]
    public async Task A_missing_right_to_end_a_session_is_named()
    {
        await ProvisionAsync();
        await using DbConnection former = await database.OpenAsync(), next = await OpenAsUserAsync();
        await using DbTransaction open = await Fence.BeginTransactionAsync(former, Token(1));
        SqlFence impatient = new(_name, new SqlFenceOptions { Table = _name, LockTimeout = TimeSpan.FromMilliseconds(300) });

        (await Should.ThrowAsync<FenceException>(impatient.RaiseAsync(next, Token(2)))).Message.ShouldContain("pg_signal_backend");
    }

    [SkippableTheory]
    [InlineData("FOR SELECT USING (true)")]
    [InlineData("USING (false)")]
    [Trait("Category", "Liveness")]
    public async Task Row_level_security_that_hides_the_fence_is_named(string policy)
    {
        await ProvisionAsync($"ALTER TABLE {_name} ENABLE ROW LEVEL SECURITY; CREATE POLICY policy ON {_name} {policy}");
        await using DbConnection connection = await OpenAsUserAsync();

        FenceException error =
            await Should.ThrowAsync<FenceException>(Fence.RaiseAsync(connection, Token(1)).WaitAsync(Eventually.Deadline));

        error.Message.ShouldContain("row-level security");
    }

    /// <summary>The first attempt stores the token on the primary, and the later ones find it there.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_token_that_no_synchronous_standby_has_is_not_reported_as_raised()
    {
        const string ShortTimeout = ";Command Timeout=3;Cancellation Timeout=60000";
        await ProvisionAsync($"GRANT INSERT ON {_name} TO PUBLIC");
        await using DbConnection admin = await database.OpenAsync();
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(
            PostgresServer.Multiplexed(await database.ConnectionStringAsync()) + ShortTimeout);
        await using DbConnection multiplexed = await source.OpenConnectionAsync();
        await SetStandbysAsync("away");
        try
        {
            await using DbConnection connection = await OpenAsUserAsync(ShortTimeout);
            for (int attempt = 0; attempt < 2; attempt++)
                (await Should.ThrowAsync<FenceException>(Fence.RaiseAsync(connection, Token(1)))).Message
                    .ShouldContain("synchronous standbys");
            await connection.ExecuteAsync("SET synchronous_commit = off");
            await Should.ThrowAsync<FenceException>(Fence.RaiseTogetherAsync(connection, [JobTokens.InBurst(_name, "job", 1)], default));
            await Should.ThrowAsync<FenceException>(Fence.RaiseAsync(multiplexed, Token(1)).WaitAsync(Eventually.Deadline));
        }
        finally
        {
            await SetStandbysAsync("");
        }

        await Fence.RaiseAsync(admin, Token(1));

        async Task SetStandbysAsync(string names)
        {
            await admin.ExecuteAsync($"ALTER SYSTEM SET synchronous_standby_names = '{names}'");
            await admin.ExecuteAsync("SELECT pg_reload_conf()");
            await Eventually.IsTrueAsync(
                "the server has the setting",
                async _ => await admin.ExecuteScalarAsync<string>("SHOW synchronous_standby_names") == names);
            // Commits follow the setting once the checkpointer has read it.
            await admin.ExecuteAsync("CHECKPOINT;");
        }
    }

    private FencingToken Token(long number) => FencingToken.Create(_name, number, "a");

    private async Task ProvisionAsync(string setup = "")
    {
        await using DbConnection admin = await database.OpenAsync();
        await Fence.ProvisionAsync(admin);
        await admin.ExecuteAsync($"CREATE ROLE {_name} LOGIN; GRANT SELECT, UPDATE ON {_name} TO PUBLIC; {setup}");
    }

    private async Task<DbConnection> OpenAsUserAsync(string settings = "")
    {
        NpgsqlConnection connection = new($"{await database.ConnectionStringAsync()};Pooling=false;Username={_name}{settings}");
        await connection.OpenAsync();
        return connection;
    }
}
