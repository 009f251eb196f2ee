using System.Data.Common;
using Dapper;
using Npgsql;

namespace Tenure.Sql.Tests;

/// <summary>The fences of jobs that start together, as a host raises them on PostgreSQL.</summary>
public sealed class JobRaiserTests(SharedPostgres shared) : BurstTestBase(shared), IClassFixture<SharedPostgres>
{
    private IFence Hosted => field ??= new SqlFence("shop", new() { LockTimeout = 2 * Eventually.Deadline }).Over(Source);

    [SkippableFact]
    public async Task Raises_share_commits_and_store_the_rows_of_a_single_raise()
    {
        const string Digest = "SELECT sum(hashtext(tenure_fence::text)) FROM tenure_fence";
        FencingToken[] tokens = [.. Jobs(20).Append("\"tenant\":a/ü #1").Select(job => Token(job, 3))];
        await using NpgsqlConnection connection = await Source.OpenConnectionAsync();
        foreach (FencingToken token in tokens) await Fence.RaiseAsync(connection, token);
        long single = await AskAsync(Digest);
        await AskAsync("DELETE FROM tenure_fence WHERE scope <> 'shop'");

        await Task.WhenAll(tokens.Select(token => Hosted.RaiseAsync(token)));

        (await AskAsync(Digest)).ShouldBe(single);
        (await CountCommitsAsync("tenure_fence")).ShouldBeLessThan(tokens.Length);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Each_job_of_a_batch_has_its_own_outcome()
    {
        await Task.WhenAll(RaiseAsync("locked", 1), RaiseAsync("ahead", 9), RaiseAsync("damaged", 1), RaiseAsync("sound", 1));
        await AskAsync("UPDATE tenure_fence SET token = 'nonsense' WHERE scope = 'damaged'");
        await using NpgsqlConnection locks = await LockAsync("tenure_fence WHERE scope = 'locked'");
        await locks.ExecuteAsync("UPDATE tenure_fence SET number = 0 WHERE scope = 'shop#sound'");
        await using NpgsqlConnection connection = await Source.OpenConnectionAsync();
        string[] jobs = ["locked", "ahead", "damaged", "sound", "new"];

        (await Fence.RaiseTogetherAsync(connection, [.. jobs.Select(job => Token(job, 2))], default))
            .ShouldBe(["sound", "new"], ignoreOrder: true);
        Dictionary<string, Task> raises = jobs.ToDictionary(job => job, job => RaiseAsync(job, 3));

        await Task.WhenAll(raises["sound"], raises["new"]).WaitAsync(Eventually.Deadline);
        await Should.ThrowAsync<FenceRefusedException>(raises["ahead"]);
        (await Should.ThrowAsync<FenceException>(raises["damaged"])).Problem.ShouldBe(FenceProblem.Damaged);
        raises["locked"].IsCompleted.ShouldBeFalse();
        await locks.CloseAsync();
        await raises["locked"].WaitAsync(Eventually.Deadline);
    }

    [SkippableFact]
    public async Task A_batch_ends_the_transactions_and_the_marked_sessions_of_former_leaders()
    {
        await using NpgsqlConnection paused = await Source.OpenConnectionAsync(), marked = await Source.OpenConnectionAsync();
        DbTransaction late = await Fence.BeginTransactionAsync(paused, Token("paused", 1));
        await RaiseAsync("marked", 1);
        FenceRow row = Fence.Row(marked, Token("marked", 1));
        row.Check(row.Table.MarkSession!, Token("marked", 1));

        await Task.WhenAll(RaiseAsync("paused", 2), RaiseAsync("marked", 2));

        await Should.ThrowAsync<DbException>(() => late.CommitAsync());
        await Should.ThrowAsync<DbException>(() => marked.ExecuteAsync("SELECT 1"));
    }

    [SkippableTheory]
    [InlineData("DELETE FROM tenure_fence")]
    [InlineData("DROP TABLE tenure_fence")]
    public async Task A_batch_needs_the_fence_of_its_set(string removal)
    {
        await AskAsync(removal);

        (await Should.ThrowAsync<FenceException>(RaiseAsync("job", 1))).Problem.ShouldBe(FenceProblem.NotProvisioned);
    }

    [SkippableFact]
    public async Task A_batch_whose_commit_fails_raises_nothing_but_the_other_jobs_succeed_alone()
    {
        await AskAsync("""
            CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''refused''; END';
            CREATE CONSTRAINT TRIGGER refuse AFTER INSERT ON tenure_fence INITIALLY DEFERRED
                FOR EACH ROW WHEN (NEW.scope = 'refused') EXECUTE FUNCTION refuse()
            """);

        Task refused = RaiseAsync("refused", 1);
        await RaiseAsync("sound", 1);

        await Should.ThrowAsync<PostgresException>(refused);
        (await AskAsync("SELECT number FROM tenure_fence WHERE scope = 'sound'")).ShouldBe(1);
    }

    [SkippableFact]
    public async Task The_cancellation_of_one_raise_fails_no_other()
    {
        using CancellationTokenSource stop = new();
        await using NpgsqlConnection locks = await LockAsync("tenure_fence");
        await locks.ExecuteAsync("LOCK tenure_fence");
        Task first = Hosted.RaiseAsync(Token("first", 1), stop.Token), second = RaiseAsync("second", 1);

        await stop.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(first);
        await locks.CloseAsync();

        await second.WaitAsync(Eventually.Deadline);
        (await AskAsync("SELECT number FROM tenure_fence WHERE scope = 'second'")).ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_multiplexed_data_source_raises_each_job_by_itself()
    {
        await using NpgsqlDataSource multiplexed = NpgsqlDataSource.Create(PostgresServer.Multiplexed(ConnectionString));
        IFence fence = Fence.Over(multiplexed);

        await Task.WhenAll(Jobs(3).Select(job => fence.RaiseAsync(Token(job, 1))));

        (await CountCommitsAsync("tenure_fence WHERE number = 1")).ShouldBe(3);
    }

    private static FencingToken Token(string job, long number) => JobTokens.InBurst("shop", job, number);

    private Task RaiseAsync(string job, long number) => Hosted.RaiseAsync(Token(job, number));
}
