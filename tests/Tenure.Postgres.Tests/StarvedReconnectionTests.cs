using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Tenure.Contract;

namespace Tenure.Postgres.Tests;

/// <summary>No other test may run while the thread pool is starved.</summary>
[Collection(nameof(PostgresThreadPoolTests))]
public sealed class StarvedReconnectionTests(SharedPostgres shared)
    : PostgresTestBase(shared), IClassFixture<SharedPostgres>
{
    [SkippableFact]
    public async Task A_leader_reconnects_with_TLS_and_a_password_while_the_thread_pool_is_starved()
    {
        using TestAuthority authority = new("trusted");
        await Server.SecureAsync(authority.Issue("postgres"));
        await using NpgsqlDataSource source =
            new NpgsqlDataSourceBuilder($"{await SetPasswordAsync("secret")};Host=localhost;SSL Mode=Require")
                .UsePasswordProvider(_ => "secret", (_, _) => ValueTask.FromResult("secret")).Build();
        Leadership leadership = await CampaignAsync(NewHostedCandidate(election => election.UsePostgres(source)));
        await using NpgsqlConnection admin = new($"{Server.ConnectionString};Pooling=false");
        await admin.OpenAsync();
        await using NpgsqlCommand terminate = new(
            $"SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity WHERE datname = '{Database}'", admin);

        WhileStarved(() =>
        {
            terminate.ExecuteScalar().ShouldNotBe(0L);
            for (int renewal = 0; renewal < 3; renewal++)
            {
                TimeSpan last = leadership.Remaining;
                SpinWait.SpinUntil(() => last < (last = leadership.Remaining), Deadline).ShouldBeTrue("a renewal");
            }
        });

        static void WhileStarved(Action test)
        {
            using StarvedThreadPool pool = new();
            test();
            pool.IsStarved.ShouldBeTrue();
        }
    }
}
