using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

// One fence for all jobs of a set.
public abstract partial class SqlFenceTests<TDatabase>
{
    [SkippableFact]
    public async Task Each_job_of_a_set_has_its_own_token_and_its_own_ticks()
    {
        SqlFence set = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        string longest = new('€', 200);

        (await RunJobAsync(set, connection, JobToken("a", 9), day: 2)).ShouldBeTrue();
        (await RunJobAsync(set, connection, JobToken(longest, 1), day: 1)).ShouldBeTrue();
        (await RunJobAsync(set, connection, JobToken(longest, 2), day: 1)).ShouldBeFalse();

        await Should.ThrowAsync<FenceRefusedException>(set.RaiseAsync(connection, JobToken("a", 8)));
        await Should.ThrowAsync<ArgumentException>(() => set.ClaimTickAsync(connection, JobToken("a", 9), TickAt(3)));
        (await set.GetStatusAsync(connection)).Highest.ShouldBeNull();
        (await set.ListTokensAsync(connection, default)).ShouldContain(JobToken("a", 9));
    }

    [SkippableFact]
    public async Task A_job_moves_into_a_set_and_back_with_its_token_and_its_ticks()
    {
        SqlFence set = await ProvisionAsync();
        SqlFence own = new(JobToken("a", 1).Scope);
        await using DbConnection connection = await database.OpenAsync();
        await own.ProvisionAsync(connection);
        (await RunJobAsync(own, connection, Alone(2), day: 1)).ShouldBeTrue();

        await Should.ThrowAsync<FenceRefusedException>(set.RaiseAsync(connection, JobToken("a", 1)));
        (await RunJobAsync(set, connection, JobToken("a", 3), day: 1)).ShouldBeFalse();
        (await RunJobAsync(set, connection, JobToken("a", 4), day: 2)).ShouldBeTrue();

        await Should.ThrowAsync<FenceRefusedException>(RunJobAsync(own, connection, Alone(2), day: 3));
        (await RunJobAsync(own, connection, Alone(5), day: 2)).ShouldBeFalse();

        FencingToken Alone(long number) => FencingToken.Parse(JobToken("a", number).ToString());
    }

    [SkippableFact]
    public async Task A_job_gets_no_row_without_the_fence_of_its_own_set()
    {
        SqlFence set = await ProvisionAsync();
        await using DbConnection connection = await database.OpenAsync();
        FencingToken foreign = JobTokens.Create("missing", $"{Scope}:a", 1);

        await Should.ThrowAsync<FenceRefusedException>(set.RaiseAsync(connection, foreign));
        (await Should.ThrowAsync<FenceException>(new SqlFence("missing").RaiseAsync(connection, foreign)))
            .Message.ShouldContain("no fence for the election 'missing'");
        (await Should.ThrowAsync<FenceException>(set.RaiseAsync(connection, JobToken(new('€', 223), 1))))
            .Message.ShouldContain("too long");

        await Should.ThrowAsync<FenceException>(new SqlFence(foreign.Scope).GetStatusAsync(connection));
    }

    [SkippableFact]
    public async Task The_next_tick_of_a_job_ends_only_its_open_transaction()
    {
        if (database.Dialect == SqlDialect.Sqlite) return;
        SqlFence set = await ProvisionAsync();
        await using DbConnection committed = await database.OpenAsync(), skipped = await database.OpenAsync();
        await using DbConnection failed = await database.OpenAsync(), paused = await database.OpenAsync();
        await using DbConnection otherJob = await database.OpenAsync(), next = await database.OpenAsync();
        FencingToken former = JobToken("a", 1);
        await RunJobAsync(set, committed, former, day: 1);
        await RunJobAsync(set, skipped, former, day: 1);
        await Should.ThrowAsync<IOException>(set.ExecuteAsync(failed, former, (_, _, _) => throw new IOException()));
        await (await set.BeginTransactionAsync(otherJob, former)).CommitAsync();
        DbTransaction late = await set.BeginTransactionAsync(paused, former);
        await using DbTransaction kept = await set.BeginTransactionAsync(otherJob, JobToken("b", 1));

        await set.RaiseAsync(next, JobToken("a", 2));

        await Should.ThrowAsync<Exception>(() => late.CommitAsync());
        await kept.CommitAsync();
        foreach (DbConnection alive in (DbConnection[])[committed, skipped, failed])
            await alive.ExecuteAsync("SELECT 1");
    }

    private FencingToken JobToken(string job, long number) => JobTokens.Create(Scope, $"{Scope}:{job}", number);

    private Task<bool> RunJobAsync(SqlFence fence, DbConnection connection, FencingToken token, int day) =>
        fence.RunTickAsync(connection, token, new Tick(token.Scope, TickAt(day).Time), CountOnceAsync);
}
