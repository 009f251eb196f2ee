using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Tests that expect a pool to keep its session run alone, because the stop of any run empties all pools of the process.</summary>
[CollectionDefinition(nameof(KeptSessions), DisableParallelization = true)]
public sealed class KeptSessions;

/// <summary>What a context of leader work leaves on a pooled session of PostgreSQL.</summary>
[Collection(nameof(KeptSessions))]
public sealed class PostgresSessionTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>
{
    private const string ReadSession = "SELECT pg_backend_pid()";

    [SkippableFact]
    public async Task A_session_that_EF_Core_closes_returns_to_the_pool_without_its_mark()
    {
        await using Leader leader = await StartWithOneSessionAsync("");
        int session = 0;
        await leader.InWorkAsync(async shop =>
        {
            await using IDbContextTransaction transaction = await shop.Database.BeginTransactionAsync();
            session = await SessionAsync(shop);
            await transaction.CommitAsync();
        });

        await leader.SupersedeAsync();

        await leader.InRequestAsync(async shop => (await SessionAsync(shop)).ShouldBe(session));
    }

    [SkippableTheory]
    [InlineData("", 17)]
    [InlineData(";No Reset On Close=true", 20)]
    public async Task A_loop_keeps_its_session_if_the_pool_resets_and_no_mark_outlasts_the_leadership(string setting, int expected)
    {
        await using Leader leader = await StartWithOneSessionAsync(setting);
        HashSet<int> sessions = [];
        await leader.InWorkAsync(async shop =>
        {
            for (int call = 0; call < 20; call++) sessions.Add(await SessionAsync(shop));
        });

        await leader.Leadership.ResignAsync();

        sessions.Count.ShouldBe(expected);
        await leader.InRequestAsync(async shop => sessions.ShouldNotContain(await SessionAsync(shop)));
    }

    private static Task<int> SessionAsync(Shop shop) => shop.Database.GetDbConnection().ExecuteScalarAsync<int>(ReadSession);

    private Task<Leader> StartWithOneSessionAsync(string setting) => Leader.StartAsync(database, election =>
        election.FenceDbContext<Shop>().Services.AddDbContext<Shop>(options =>
        {
            database.Configure(options);
            options.UseNpgsql($"{RelationalOptionsExtension.Extract(options.Options).ConnectionString};Maximum Pool Size=1{setting}");
        }));
}
