using System.Data.Common;
using Tenure.Jobs;

namespace Tenure.Sql.Tests;

/// <summary>Runs the manual's statement that deletes the commit history of a former tenant.</summary>
public abstract class TenantCleanupTests(Database database)
{
    private const string Positions = "SELECT scope, kind, number FROM tenure_fence_position";

    private readonly SqlFence _set = new("shop");

    [SkippableFact]
    public async Task The_statement_deletes_only_this_tenants_ticks_and_a_former_leader_is_still_refused()
    {
        await using Installation app = await CreateAsync();
        await using DbConnection connection = await app.Admin.OpenConnectionAsync();
        string[] others = ["acm", "acme2", "acme ", "ACME", "ac_e", "acme_", "acme%", "%", "acme:eu", "acme/eu"];
        foreach (string tenant in others.Append("acme")) await CommitAsync(connection, tenant, minute: 1);
        await _set.ExecuteAsync(
            connection, TokenOf("acme"), (_, transaction, ended) => _set.AppendLogAsync(transaction, TokenOf("acme"), new byte[1], ended));
        string[] before = await app.ReadAsync(Positions);

        await app.ExecuteAsync(new ManualPage("docs/reference/jobs.md").Blocks("sql", "Forget a tenant").Single());

        string[] after = await app.ReadAsync(Positions);
        after.Where(IsOfAcme).Select(row => row.Split(' ')[1]).ShouldBe(["log", "tick", "transaction"], ignoreOrder: true);
        after.Where(row => !IsOfAcme(row)).ShouldBe(before.Where(row => !IsOfAcme(row)));
        after.ShouldContain(row => row.StartsWith("bill%3Aacme%253Aeu tick "), "the manual's example of an encoded name");
        await Should.ThrowAsync<FenceRefusedException>(_set.RaiseAsync(connection, TokenOf("acme", number: 1)));
        foreach (string tenant in others.Append("acme")) (await CommitAsync(connection, tenant, minute: 1)).ShouldBeFalse();
        (await CommitAsync(connection, "acme", minute: 2)).ShouldBeTrue();
        (await CommitAsync(connection, "acme", minute: 1, isRerun: true)).ShouldBeFalse();

        static bool IsOfAcme(string row) => row.StartsWith("bill%3Aacme ", StringComparison.Ordinal);
    }

    private protected async Task<Installation> CreateAsync()
    {
        Installation app = await Installation.CreateAsync(database);
        await using DbConnection connection = await app.Admin.OpenConnectionAsync();
        await _set.ProvisionAsync(connection);
        return app;
    }

    protected Task<bool> CommitAsync(DbConnection connection, string tenant, int minute, bool isRerun = false)
    {
        FencingToken token = TokenOf(tenant);
        Tick tick = new(token.Scope, DateTimeOffset.UnixEpoch.AddMinutes(minute)) { IsRerun = isRerun };
        return _set.RunTickAsync(connection, token, tick, (_, _, _) => Task.CompletedTask);
    }

    private static FencingToken TokenOf(string tenant, long number = 2) =>
        JobTokens.Create("shop", TenantJobName.Of("bill", tenant), number);
}

public sealed class PostgresTenantCleanupTests(PostgresDatabase database) : TenantCleanupTests(database), IClassFixture<PostgresDatabase>;

[Collection(nameof(MariaDatabase))]
[Trait("Category", "All")]
public sealed class MariaDbTenantCleanupTests(MariaDatabase database) : TenantCleanupTests(database);

[Collection(nameof(MySqlDatabase))]
[Trait("Category", "All")]
public sealed class MySqlTenantCleanupTests(MySqlDatabase database) : TenantCleanupTests(database);

public sealed class SqliteTenantCleanupTests(SqliteDatabase database) : TenantCleanupTests(database), IClassFixture<SqliteDatabase>
{
    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_job_has_no_more_rows_than_the_manual_says()
    {
        await using Installation app = await CreateAsync();
        await using DbConnection connection = await app.Admin.OpenConnectionAsync();

        for (int minute = 2; minute <= 2200; minute += 2) await CommitAsync(connection, "acme", minute);
        (await app.ReadAsync("SELECT count(*) FROM tenure_fence_position")).ShouldBe(["1027"]);

        (await CommitAsync(connection, "acme", minute: 2199, isRerun: true)).ShouldBeTrue();
        (await app.ReadAsync("SELECT count(*) FROM tenure_fence_position")).ShouldBe(["1028"]);
    }
}
