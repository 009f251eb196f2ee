using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using System.Transactions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Tenure.Postgres.Tests;

/// <summary>Elections that use the application's <see cref="NpgsqlDataSource"/>.</summary>
public sealed class DataSourceTests(SharedPostgres shared) : PostgresTestBase(shared), IClassFixture<SharedPostgres>
{
    [SkippableTheory]
    [InlineData("container")]
    [InlineData("container with options")]
    [InlineData("instance")]
    [InlineData("function")]
    public async Task A_host_leads_through_a_data_source_and_does_not_dispose_of_it(string form)
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create($"{await SetPasswordAsync("secret")};Password=secret");
        ServiceCollection services = new();
        if (form.StartsWith("container", StringComparison.Ordinal)) services.AddSingleton(source);
        LeaderElectionBuilder builder = services.AddLeaderElection(Election, Sturdy);
        _ = form switch
        {
            "container" => builder.UsePostgres(),
            "container with options" => builder.UsePostgres(postgres => postgres.Table = "leaders"),
            "instance" => builder.UsePostgres(source),
            _ => builder.UsePostgres(_ => source, postgres => postgres.Table = "leaders"),
        };

        await using (ServiceProvider host = services.BuildServiceProvider())
            await (await CampaignAsync((LeaderElection)host.GetRequiredService<ILeaderElection>())).DisposeAsync();

        await using NpgsqlCommand read = source.CreateCommand(
            $"SELECT election FROM {(form is "container" or "instance" ? "tenure_election" : "leaders")}");
        (await read.ExecuteScalarAsync()).ShouldBe(Election);
    }

    [SkippableTheory]
    [InlineData("no data source", "ConnectionString: it is not set, and there is no NpgsqlDataSource")]
    [InlineData("null beside the container's", "ConnectionString: it is null")]
    [InlineData("both", "ConnectionString: do not set it")]
    public async Task A_host_does_not_start_unless_it_has_exactly_one_way_to_connect(string mistake, string message)
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(ConnectionString);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        if (mistake != "no data source") builder.Services.AddSingleton(source);
        LeaderElectionBuilder election = builder.Services.AddLeaderElection("work");
        _ = mistake switch
        {
            "no data source" => election.UsePostgres(),
            "both" => election.UsePostgres(source, postgres => postgres.ConnectionString = ConnectionString),
            _ => election.UsePostgres(postgres => postgres.ConnectionString = null!),
        };
        using IHost host = builder.Build();

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message.ShouldContain(message);
    }

    [SkippableFact]
    public async Task A_leader_reconnects_while_the_application_exhausts_its_pool_in_a_transaction_scope()
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create($"{ConnectionString};Maximum Pool Size=1");
        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await using NpgsqlConnection only = await source.OpenConnectionAsync();

            Leadership leadership = await CampaignAsync(Candidate(source));

            using (new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled))
                await ReconnectedAsync(leadership);
        }

        (await SqlAsync("SELECT token FROM tenure_election")).ShouldBe(1L, "the scope's rollback must not include the election");
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_leader_follows_a_password_provider(bool isSynchronous)
    {
        string password = "first";
        await using NpgsqlDataSource source = new NpgsqlDataSourceBuilder(await SetPasswordAsync(password))
            .UsePasswordProvider(
                _ => isSynchronous ? password : throw new NotSupportedException(), (_, _) => ValueTask.FromResult(password))
            .Build();
        Leadership leadership = await CampaignAsync(Candidate(source));

        await SetPasswordAsync(password = "second");

        await ReconnectedAsync(leadership);
    }

    [SkippableFact]
    public async Task The_first_password_may_take_longer_than_an_attempt_and_than_connecting()
    {
        TaskCompletionSource<string> password = new();
        CancellationToken? first = null;
        await using NpgsqlDataSource source = new NpgsqlDataSourceBuilder(await SetPasswordAsync("late") + ";Timeout=2")
            .UsePasswordProvider(_ => throw new NotSupportedException(), (_, cancellationToken) =>
            {
                first ??= cancellationToken;
                return new(password.Task);
            })
            .Build();
        LeaderElection candidate = Candidate(source);
        await Should.ThrowAsync<LeaderElectionException>(candidate.GetLeaderAsync().AsTask().WaitAsync(Deadline));

        password.SetResult("late");

        await using Leadership leadership = await CampaignAsync(candidate);
        first.ShouldNotBeNull().IsCancellationRequested.ShouldBeFalse();
    }

    [SkippableFact]
    public async Task Of_several_hosts_the_primary_is_used_whatever_the_application_prefers()
    {
        using PortLease absent = PortLease.Take();
        await using NpgsqlMultiHostDataSource hosts =
            new NpgsqlDataSourceBuilder($"{ConnectionString};Host=127.0.0.1:{absent.Number},127.0.0.1:{Server.Port}").BuildMultiHost();

        await ReconnectedAsync(await CampaignAsync(Candidate(hosts.WithTargetSession(TargetSessionAttributes.Standby))));
    }

    [SkippableFact]
    public async Task The_TLS_settings_of_the_data_source_decide_which_server_is_trusted_and_its_pool_stays_clean()
    {
        using TestAuthority authority = new("trusted");
        using X509Certificate2 root = X509Certificate2.CreateFromPem(authority.Pem);
        await Server.SecureAsync(authority.Issue("postgres"));
        await using NpgsqlDataSource distrusting = new NpgsqlDataSourceBuilder($"{ConnectionString};SSL Mode=Require")
            .UseSslClientAuthenticationOptionsCallback(tls => tls.RemoteCertificateValidationCallback = (_, _, _, _) => false).Build();
        await using NpgsqlDataSource pinned = new NpgsqlDataSourceBuilder(
            $"{ConnectionString};SSL Mode=VerifyCA;No Reset On Close=true;Maximum Pool Size=4;Application Name=tenure")
            .UseRootCertificate(root).Build();

        (await Should.ThrowAsync<LeaderElectionException>(Candidate(distrusting).GetLeaderAsync().AsTask())).Message
            .ShouldContain("SSL handshake");
        using (LeaderElection candidate = Candidate(pinned))
        await using (await CampaignAsync(candidate))
            await UntilAsync("it listens", async () => await SessionsAsync("count(*)", "query LIKE 'LISTEN%'") is 1L);

        foreach (NpgsqlConnection connection in await Task.WhenAll(
            Enumerable.Range(0, 4).Select(_ => pinned.OpenConnectionAsync().AsTask())))
        {
            await using NpgsqlCommand state = new(
                "SELECT (SELECT count(*) FROM pg_listening_channels()) + (SELECT count(*) FROM pg_settings WHERE "
                + "source = 'session' AND setting <> reset_val)",
                Own(connection));
            (await state.ExecuteScalarAsync()).ShouldBe(0L);
        }
    }

    [SkippableFact]
    public async Task Renewals_and_polls_make_no_spans()
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(ConnectionString);
        ConcurrentBag<string> spans = [];
        using ActivityListener tracing = new()
        {
            ShouldListenTo = activities => activities.Name == "Npgsql",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = span => spans.Add($"{span.GetTagItem("db.namespace")}"),
        };
        ActivitySource.AddActivityListener(tracing);

        foreach (LeaderElection candidate in new[] { Candidate(source), NewCandidate() })
        {
            await using Leadership leadership = await CampaignAsync(candidate);
            await RenewedAsync(leadership);
        }

        spans.ShouldNotContain(Database);
        await SqlAsync("SELECT 1");
        spans.ShouldContain(Database, "the application's own statements are still traced");
    }

    private LeaderElection Candidate(NpgsqlDataSource source)
    {
        LeaderElectionOptions options = new();
        Sturdy(options);
        return Own(PostgresElection.Create(Election, source, options: options));
    }
}
