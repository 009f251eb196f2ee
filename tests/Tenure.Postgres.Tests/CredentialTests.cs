using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.Postgres.Tests;

/// <summary>A leader keeps its lease when its password changes and its connections are closed.</summary>
public sealed class CredentialTests(SharedPostgres shared) : PostgresTestBase(shared), IClassFixture<SharedPostgres>
{
    private const int DatabaseChangeIgnored = 314;

    private readonly IConfigurationRoot _configuration = new ConfigurationBuilder().AddInMemoryCollection().Build();

    [SkippableFact]
    public async Task A_password_from_reloaded_configuration_is_used_even_if_it_comes_late()
    {
        string first = $"{await SetPasswordAsync("first")};Password=first";
        _configuration["ConnectionString"] = first;
        NewCandidate(postgres => postgres.ConnectionString = first, election: "shares the connections, and never reloads");
        Leadership leadership = await CampaignAsync(NewHostedCandidate(election => election.UsePostgres(_configuration)));
        int refusals = Refusals();

        string second = $"{await SetPasswordAsync("second")};Password=second";
        await EndSessionsUntilAsync(Eventually.IsTrueAsync("the old password is refused", () => Refusals() > refusals));
        _configuration["ConnectionString"] = second;

        await ReconnectedAsync(leadership);

        int Refusals() => Server.Log.Lines.Count(line => line.Contains("password authentication failed", StringComparison.Ordinal));
    }

    [SkippableFact]
    public async Task A_changed_password_file_is_read()
    {
        using TempFolder folder = new();
        await File.WriteAllTextAsync(folder["pgpass"], "*:*:*:*:first\n");
        string connectionString = $"{await SetPasswordAsync("first")};Passfile={folder["pgpass"]}";
        await using Npgsql.NpgsqlDataSource source = Npgsql.NpgsqlDataSource.Create(connectionString);
        Leadership direct = await CampaignAsync(NewCandidate(postgres => postgres.ConnectionString = connectionString, election: "direct"));
        Leadership throughSource = await CampaignAsync(NewHostedCandidate(election => election.UsePostgres(source)));

        await SetPasswordAsync("second");
        await File.WriteAllTextAsync(folder["pgpass"], "*:*:*:*:second\n");

        await ReconnectedAsync(direct);
        await ReconnectedAsync(throughSource);
    }

    [SkippableFact]
    public async Task Another_database_in_the_configuration_is_logged_and_not_followed()
    {
        using LineLog events = new();
        _configuration["ConnectionString"] = ConnectionString;
        Leadership leadership = await CampaignAsync(
            NewHostedCandidate(election => election.UsePostgres(_configuration).Services.AddSingleton<ILoggerFactory>(events)));

        _configuration["ConnectionString"] = Server.ConnectionString;

        await EndSessionsUntilAsync(Eventually.IsTrueAsync("the change is logged", () => events.Ids.Contains(DatabaseChangeIgnored)));
        await ReconnectedAsync(leadership);
        events.Ids.Count(id => id == DatabaseChangeIgnored).ShouldBe(1);
    }
}
