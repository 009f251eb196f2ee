using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Postgres.Tests;

public sealed class JobSetTableTests(SharedPostgres shared) : PostgresTestBase(shared), IClassFixture<SharedPostgres>
{
    private long _token;

    [SkippableFact]
    public async Task A_jobs_tokens_keep_rising_if_its_row_is_lost_between_two_ticks()
    {
        IHost host = NewHost(fenceTable: null);
        await host.StartAsync();
        ScheduledJob job = host.Services.GetRequiredService<JobSet>().GetJob("report");
        long first = await RunAsync(job);

        await SqlAsync("DELETE FROM tenure_election");

        (await RunAsync(job)).ShouldBeGreaterThan(first);
        await host.StopAsync();
    }

    [SkippableFact]
    public async Task An_option_for_one_election_stops_the_startup() =>
        (await Should.ThrowAsync<OptionsValidationException>(NewHost("tenure_fence").StartAsync()))
            .Message.ShouldContain("FenceTable: do not set it for a group or a job set");

    private IHost NewHost(string? fenceTable)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UsePostgres(postgres =>
            {
                postgres.ConnectionString = ConnectionString;
                postgres.FenceTable = fenceTable;
                postgres.AttemptTimeout = Deadline / 2;
            }))
            .AddJob<IServiceProvider>("report", Schedule.Never, (_, _) => Task.FromResult(_token = Leadership.Current!.Token.Number));
        return Own(builder.Build());
    }

    /// <summary>Returns the run's token.</summary>
    private async Task<long> RunAsync(ScheduledJob job)
    {
        _token = 0;
        await job.RunNowAsync();
        await UntilAsync("the run's lease is released", async () =>
            Volatile.Read(ref _token) > 0 && await SqlAsync("SELECT expires < now() FROM tenure_election") is true);
        return _token;
    }
}
