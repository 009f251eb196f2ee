using Dapper;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests;

// What a running host notices.
public abstract partial class GuardMigrationTests<TDatabase>
{
    private const string ChooseTenant = "SET search_path = acme";

    /// <summary>The work uses a tenant's database once, and the default database never.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_lost_guard_is_a_problem_in_health_until_it_is_repaired(bool perTenant)
    {
        bool hasSchema = perTenant && dialect == SqlDialect.PostgreSql;
        TaskCompletionSource isIdle = new(TaskCreationOptions.RunContinuationsAsynchronously);
        LineLog warnings = Leader.NewDependencyLog();
        using IHost host = BuildHost(perTenant, warnings, async diary =>
        {
            if (perTenant) await diary.Database.OpenConnectionAsync();
            if (hasSchema) await diary.Database.ExecuteSqlRawAsync(ChooseTenant);
            if (perTenant) await diary.Set<Order>().CountAsync();
            isIdle.TrySetResult();
        });
        await using Diary admin = await CreateDiaryAsync(host);
        if (hasSchema)
            await ExecuteAsync($"CREATE SCHEMA acme; {ChooseTenant}; {admin.Database.GenerateCreateScript()}");
        await host.StartAsync();
        await isIdle.Task.WaitAsync(Eventually.Deadline);
        (await HealthAsync()).Status.ShouldBe(HealthStatus.Healthy);

        await ExecuteAsync(SqlFence.DropGuardScript(dialect, "diary"));

        await WaitForAsync(HealthStatus.Degraded);
        (await HealthAsync()).Data["problems"].ShouldBe("guard_missing");
        await admin.Database.CreateGuardsAsync();
        await WaitForAsync(HealthStatus.Healthy);
        warnings.Texts.ShouldHaveSingleItem().ShouldContain("The model of Diary declares a guard for diary");
        await host.StopAsync();

        Task ExecuteAsync(string sql) => admin.Database.GetDbConnection().ExecuteAsync(sql);

        Task WaitForAsync(HealthStatus status) =>
            Eventually.IsTrueAsync($"the host is {status}", async _ => (await HealthAsync()).Status == status);

        async Task<HealthReportEntry> HealthAsync() =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Single().Value;
    }

    /// <summary>Starts a host after a change of its guarded table, and returns the error.</summary>
    protected async Task<string> FailToStartAfterAsync(string change)
    {
        using IHost host = BuildHost(perTenant: false, Leader.NewDependencyLog(), _ => Task.CompletedTask);
        await using Diary admin = await CreateDiaryAsync(host);
        await admin.Database.ExecuteSqlRawAsync(change);
        return (await Should.ThrowAsync<FenceException>(() => host.StartAsync())).Message;
    }

    private IHost BuildHost(bool perTenant, LineLog warnings, Func<Diary, Task> work) =>
        Leader.Build("diary", election => election.FenceDbContext<Shop>(new() { PerTenant = perTenant })
            .RunWhileLeader(async (services, _, lost) =>
            {
                await work(services.GetRequiredService<Diary>());
                await Task.Delay(Timeout.Infinite, lost);
            })
            .Services.AddDbContextFactory<Diary>(options => database.Configure(options))
            .AddDbContext<Shop>(options => database.Configure(options))
            .AddSingleton<TimeProvider, ShortRounds>().AddSingleton<ILoggerProvider>(warnings)
            .AddHealthChecks().AddLeaderElection("diary"));

    private async Task<Diary> CreateDiaryAsync(IHost host)
    {
        await database.ResetAsync();
        Diary diary = await host.Services.GetRequiredService<IDbContextFactory<Diary>>().CreateDbContextAsync();
        await diary.Database.OpenConnectionAsync();
        await diary.Database.ExecuteSqlAsync(
            $"DROP TABLE IF EXISTS diary; DROP TABLE IF EXISTS tenure_fence; CREATE TABLE diary (id int)");
        await diary.Database.CreateGuardsAsync();
        return diary;
    }

    private sealed class Diary(DbContextOptions<Diary> options) : TestContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Order>().ToTable("diary").WrittenOnlyByLeader("diary");
    }

    /// <summary>Shortens only the pause between two checks of the guards.</summary>
    private sealed class ShortRounds : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime.TotalSeconds == 30 ? dueTime / 300 : dueTime, period);
    }
}
