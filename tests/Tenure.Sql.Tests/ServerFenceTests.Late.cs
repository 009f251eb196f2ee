using System.Data.Common;
using Dapper;

namespace Tenure.Sql.Tests;

/// <content>A leader lists the sessions of its predecessor, and terminates them in later requests.</content>
public abstract partial class ServerFenceTests<TDatabase>
{
    [SkippableTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_late_termination_spares_a_session_that_serves_a_later_leader(bool isGroup, bool keepsSnapshot)
    {
        SqlFence fence = isGroup ? SqlFence.ForGroup(Scope) : new SqlFence(Scope);
        string scope = isGroup ? $"{Scope}/1" : Scope;
        await using DbConnection pooled = await Database.OpenAsync(), paused = await Database.OpenAsync();
        await fence.ProvisionAsync(pooled);
        if (keepsSnapshot && Database.Dialect == SqlDialect.MySql) await paused.ExecuteAsync("SET autocommit = 0");
        FenceRow row = new(scope, SqlProviders.Of(Database.Dialect).Fences("tenure_fence", isGroup), paused);
        List<long> listed;
        await using (await fence.BeginTransactionAsync(pooled, TokenOf(1)))
            listed = await row.HoldersAsync(TokenOf(2), CancellationToken.None);
        listed.ShouldHaveSingleItem();
        await using DbTransaction later = await fence.BeginTransactionAsync(pooled, TokenOf(3));

        await row.EndAsync(listed, TokenOf(2), CancellationToken.None);

        await later.CommitAsync();

        FencingToken TokenOf(long number) => FencingToken.Create(scope, number, "a");
    }

    [SkippableFact]
    public async Task A_termination_whose_check_fails_leaves_the_session_on_the_list()
    {
        await using DbConnection connection = await Database.OpenAsync();
        FenceRow row = new(Scope, SqlProviders.Of(Database.Dialect).Fences("missing_fence"), connection);

        (await row.EndAsync([int.MaxValue], Token(2), CancellationToken.None)).ShouldHaveSingleItem();
    }
}
