using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Postgres.Tests;

/// <summary>An election needs no table for records.</summary>
public sealed class OneTableTests(SharedPostgres shared) : PostgresTestBase(shared), IClassFixture<SharedPostgres>
{
    [SkippableFact]
    public async Task Hosts_with_only_the_table_of_elections_send_no_statement_that_fails()
    {
        await (await CampaignAsync(NewCandidate(postgres => postgres.Table = "lonely"))).DisposeAsync();
        using LineLog log = new(LogLevel.Information);
        IHost[] hosts = [Build(log), Build(log)];

        await Task.WhenAll(hosts.Select(host => host.StartAsync()));
        await log.WaitForAsync("Waiting");
        await Task.WhenAll(hosts.Select(host => host.StopAsync()));

        await Should.ThrowAsync<Exception>(() => SqlAsync("SELECT * FROM lonely_end"));
        await Server.Log.WaitForAsync(line => line.Contains("lonely_end", StringComparison.Ordinal), "the end of the server's log");
        Server.Log.Lines.ShouldNotContain(line => line.Contains("lonely_record", StringComparison.Ordinal));
        log.Texts.ShouldNotContain(text => text.Contains("lonely_record", StringComparison.Ordinal));
    }

    [SkippableFact]
    public async Task A_record_still_names_the_missing_table()
    {
        LeaderElection election = NewCandidate(postgres => postgres.CreateTable = false);

        var error = await Should.ThrowAsync<LeaderElectionException>(() => election.OpenRecord("switch").ReadAsync(default));

        error.Message.ShouldContain("CreateTable is off, so create the table by hand");
    }

    private IHost Build(LineLog log)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(log);
        builder.Services.AddLeaderElection(Election, Sturdy)
            .UsePostgres(postgres =>
                (postgres.ConnectionString, postgres.Table, postgres.CreateTable) = (ConnectionString, "lonely", false))
            .RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, lost));
        return Own(builder.Build());
    }
}
