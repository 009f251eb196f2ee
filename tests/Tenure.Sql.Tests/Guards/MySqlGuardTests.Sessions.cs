using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

// What is left of a fenced write for the next user of its session. Each pool here has one session.
public abstract partial class MySqlGuardTests<TDatabase>
{
    private const string Unreset = "Connection Reset=false";

    [SkippableTheory]
    [InlineData(true, "leader")]
    [InlineData(true, "partition")]
    [InlineData(true, "job")]
    [InlineData(false, "leader")]
    [InlineData(false, "partition")]
    [InlineData(false, "job")]
    public async Task A_request_inherits_no_marks_from_a_pool_that_does_not_reset(bool isOraclesDriver, string writer)
    {
        SqlFence fence = writer == "partition" ? SqlFence.ForGroup(Scope, new() { Dialect = SqlDialect.MySql }) : Fence;
        await using DbConnection admin = await GuardAsync(fence);
        string pool = $"{await Database.ConnectionStringAsync()};MaximumPoolSize=1;{(isOraclesDriver ? "" : Unreset)}";
        long number = 1;

        await CheckAsync("commit", isReused: true, (connection, token) => WriteAsync(connection, fence, token, Update));
        await CheckAsync("failure", isReused: true, (connection, token) =>
            Should.ThrowAsync<DbException>(WriteAsync(connection, fence, token, "wrong")));
        await CheckAsync("closed by the work", isReused: false, (connection, token) =>
            Should.ThrowAsync<FenceException>(fence.ExecuteAsync(connection, token, (_, _, _) => connection.CloseAsync())));
        await CheckAsync("own commit, and then the fence's", isReused: true, async (connection, token) =>
        {
            await connection.OpenAsync();
            await CommitAsync(connection, await fence.BeginTransactionAsync(connection, token));
            await WriteAsync(connection, fence, token, Update);
        });
        await CheckAsync("own commit", isReused: false, async (connection, token) =>
        {
            await connection.OpenAsync();
            await CommitAsync(connection, await fence.BeginTransactionAsync(connection, token));
        });
        await CheckAsync("check and rollback", isReused: false, async (connection, token) =>
        {
            await connection.OpenAsync();
            await using DbTransaction transaction = await connection.BeginTransactionAsync();
            await fence.CheckAsync(transaction, token);
        });
        await CheckAsync("own commit, in a wrapper", isReused: false, async (connection, token) =>
        {
            await using DbConnection wrapped = new WrappedConnection(connection, isOpaque: false);
            await wrapped.OpenAsync();
            await CommitAsync(wrapped, await fence.BeginTransactionAsync(wrapped, token));
        });
        await CheckAsync("condition", isReused: false, (connection, token) => connection.ExecuteAsync(Conditional(connection, token)));
        await CheckAsync("condition in a transaction", isReused: false, (connection, token) => fence.ExecuteAsync(
            connection, token, (_, open, _) => connection.ExecuteAsync(Conditional(connection, token), transaction: open)));

        string Conditional(DbConnection connection, FencingToken token) => $"SELECT 1 WHERE {fence.Condition(connection, token)}";

        async Task CheckAsync(string way, bool isReused, Func<DbConnection, FencingToken, Task> write)
        {
            FencingToken token = TokenOf(writer, ++number);
            await fence.RaiseAsync(admin, token);
            long session;
            await using (DbConnection leader = Connect(isOraclesDriver, pool))
            {
                session = await SessionAsync(leader);
                await write(leader, token);
            }

            await using DbConnection request = Connect(isOraclesDriver, pool);
            await request.OpenAsync();
            await ShouldRefuseAsync(request.ExecuteAsync(Update));
            await fence.RaiseAsync(admin, TokenOf(writer, ++number));
            (await SessionAsync(request) == session).ShouldBe(isReused, way);
        }
    }

    [SkippableTheory]
    [InlineData("leader")]
    [InlineData("partition")]
    [InlineData("job")]
    public async Task A_connection_that_stays_open_has_no_marks_after_a_commit_a_failure_or_a_refusal(string writer)
    {
        SqlFence fence = writer == "partition" ? SqlFence.ForGroup(Scope) : Fence;
        await using DbConnection admin = await GuardAsync(fence), kept = await Database.OpenAsync();
        FencingToken token = TokenOf(writer, 2);

        for (int write = 0; write < 2; write++) await WriteAsync(kept, fence, token, Update);
        await ShouldRefuseAsync(kept.ExecuteAsync(Update));
        await Should.ThrowAsync<DbException>(WriteAsync(kept, fence, token, "wrong"));
        await admin.ExecuteAsync(
            "UPDATE tenure_fence SET number = 3, token = @next WHERE token = @present",
            new { next = $"{TokenOf(writer, 3)}", present = $"{token}" });
        await ShouldRefuseAsync(kept.ExecuteAsync(Update));
        await Should.ThrowAsync<FenceRefusedException>(WriteAsync(kept, fence, token, Update));
        await fence.RaiseAsync(admin, TokenOf(writer, 4));

        (await CountAsync(kept)).ShouldBe(2);
    }

    [SkippableTheory]
    [InlineData(true, "")]
    [InlineData(true, "COMMIT")]
    [InlineData(false, "")]
    [InlineData(false, "COMMIT")]
    public async Task A_paused_leader_is_ended_in_a_pool_that_does_not_reset(bool isOraclesDriver, string earlyEnd)
    {
        await using DbConnection admin = await GuardAsync();
        await using DbConnection former = Connect(isOraclesDriver, $"{await Database.ConnectionStringAsync()};{Unreset}");

        await Should.ThrowAsync<Exception>(Fence.ExecuteAsync(former, Token(1), async (_, open, _) =>
        {
            await former.ExecuteAsync($"DO 0; {earlyEnd}", transaction: open);
            await new SqlFence(Scope).RaiseAsync(admin, Token(2), CancellationToken.None);
            await former.ExecuteAsync($"INSERT INTO {Table}_parent VALUES (2)", transaction: open);
        }));

        (await admin.ExecuteScalarAsync<int>($"SELECT count(*) FROM {Table}_parent")).ShouldBe(1);
    }

    /// <summary>A context removes its marks when it ends, and cannot know who else uses the application's connection.</summary>
    [SkippableFact]
    public async Task The_marks_of_an_open_transaction_are_not_removed()
    {
        await using DbConnection admin = await GuardAsync();
        await using DbConnection former = Connect(isOraclesDriver: true, await Database.ConnectionStringAsync());
        await former.OpenAsync();
        await Fence.BeginTransactionAsync(former, Token(1));

        await Fence.Row(former, Token(1)).UnmarkAsync(Token(1), willClose: false);

        await new SqlFence(Scope, new() { LockTimeout = TimeSpan.FromSeconds(5) }).RaiseAsync(admin, Token(2));
        await Should.ThrowAsync<DbException>(CountAsync(former));
    }

    [SkippableFact]
    public async Task A_guard_refuses_marks_that_could_return_to_the_pool()
    {
        await using DbConnection admin = await GuardAsync();
        string pool = $"{await Database.ConnectionStringAsync()};{Unreset};MaximumPoolSize=2";
        await using DbConnection conditional = Connect(isOraclesDriver: false, pool);
        await using DbConnection wrapped = new WrappedConnection(Connect(isOraclesDriver: false, pool), isOpaque: true);
        FencingToken job = JobTokens.InBurst(Scope, Table, 1);

        await ShouldAdviseAsync<DbException>(conditional.ExecuteAsync($"{Update} AND {Fence.Condition(conditional, Token(1))}"));
        await ShouldAdviseAsync<DbException>(WriteAsync(wrapped, Fence, Token(1), Update));
        await wrapped.OpenAsync();
        await ShouldAdviseAsync<NotSupportedException>(Fence.BeginTransactionAsync(wrapped, job));

        static async Task ShouldAdviseAsync<T>(Task write)
            where T : Exception => (await Should.ThrowAsync<T>(write)).Message.ShouldContain("set ConnectionReset=true");
    }

    private static Task<long> SessionAsync(DbConnection connection) => connection.ExecuteScalarAsync<long>("SELECT CONNECTION_ID()");

    private async Task CommitAsync(DbConnection connection, DbTransaction transaction)
    {
        await using DbTransaction disposed = transaction;
        await connection.ExecuteAsync(Update, transaction: transaction);
        await transaction.CommitAsync();
    }

    private FencingToken TokenOf(string writer, long number) => writer switch
    {
        "leader" => Token(number),
        "job" => JobTokens.InBurst(Scope, Table, number),
        _ => FencingToken.Create($"{Scope}/1", number, "a"),
    };
}
