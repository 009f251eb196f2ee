using System.Data.Common;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Tenure.Manual.Tests;

/// <summary>Runs <c>AddLeaderElection</c> on a real PostgreSQL, with the examples of docs/reference/leader-work.md unchanged.</summary>
public sealed class LibraryPageTests : IAsyncLifetime
{
    private static readonly ManualPage Page = new("docs/reference/leader-work.md");

    private PostgresServer? _server;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
    }

    [Fact]
    public void The_examples_are_the_code_of_tests() => Page.ShouldHaveItsCodeIn(
        "tests/Tenure.Manual.Tests/LibraryPageTests.cs",
        "tests/Tenure.Manual.Tests/RecordsPageTests.cs",
        "tests/Tenure.Manual.Tests/Work/TestHostPageTests.cs");

    [SkippableFact]
    public async Task The_relay_writes_with_its_token()
    {
        string connectionString = await DatabaseAsync();
        WebApplicationBuilder builder = Builder();
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(connectionString));

        builder.Services.AddLeaderElection("outbox")
            .UsePostgres(connectionString)
            .FenceDbContext<ShopContext>()
            .RunWhileLeader<OutboxRelay>();
        await using WebApplication app = builder.Build();
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        ShopContext shop = scope.ServiceProvider.GetRequiredService<ShopContext>();
        await shop.Database.EnsureCreatedAsync();
        shop.Add(new OutboxRow());
        await shop.SaveChangesAsync();

        await app.StartAsync();

        await Eventually.IsTrueAsync("the row is sent", token => shop.Outbox.AllAsync(row => row.IsSent, token));
    }

    [SkippableFact]
    public async Task A_hosted_service_and_a_lambda_run_together()
    {
        string connectionString = await DatabaseAsync();
        WebApplicationBuilder builder = Builder();
        Reports reports = new();
        builder.Services.AddSingleton(reports);
        builder.Services.AddLeaderElection("jobs")
            .UsePostgres(connectionString)
            .RunWhileLeader<CacheWarmer>()   // a BackgroundService, in place of AddHostedService<CacheWarmer>()
            .RunWhileLeader(async (services, leadership, lost) =>
            {
                await services.GetRequiredService<Reports>().SendAsync(leadership.Token, lost);
            });
        await using WebApplication app = builder.Build();

        await app.StartAsync();

        (await reports.Sent.Task.WaitAsync(Eventually.Deadline)).ShouldBe(await reports.Warmed.Task.WaitAsync(Eventually.Deadline));
    }

    [Fact]
    public async Task Work_with_a_watchdog_runs()
    {
        WebApplicationBuilder builder = Builder();
        LeaderElectionBuilder election = builder.Services.AddLeaderElection("outbox").UseInMemory();
        int batches = 0;
        election.RunWhileLeader(async (leadership, lost) =>
        {
            using Watchdog watchdog = leadership.StartWatchdog(TimeSpan.FromMinutes(2));
            while (true)
            {
                await RelayBatchAsync(lost);
                watchdog.ReportProgress();
            }
        });
        await using WebApplication app = builder.Build();

        await app.StartAsync();

        await Eventually.IsTrueAsync("it has reported progress", () => Volatile.Read(ref batches) == 3);

        Task RelayBatchAsync(CancellationToken lost) =>
            Interlocked.Increment(ref batches) < 3 ? Task.CompletedTask : Task.Delay(Timeout.Infinite, lost);
    }

    [SkippableFact]
    public async Task A_standby_knows_the_leader_and_forwards_to_it()
    {
        string connectionString = await DatabaseAsync();
        using PortLease first = PortLease.Take(), second = PortLease.Take();
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        await using WebApplication leader = await StartAsync(first);
        await Eventually.IsTrueAsync("the first leads", () => leader.Services.GetRequiredService<ILeaderStatus>().IsLeader);
        await using WebApplication standby = await StartAsync(second);

        using HttpResponseMessage flushed = await client.PostAsync($"{Url(second)}flush", content: null);

        (await flushed.Content.ReadAsStringAsync()).ShouldBe("flushed with token 1");
        (await client.GetStringAsync($"{Url(second)}leader")).ShouldBe($$"""{"isLeader":false,"address":"{{Url(first)}}"}""");

        static string Url(PortLease port) => $"http://127.0.0.1:{port.Number}/";

        async Task<WebApplication> StartAsync(PortLease port)
        {
            WebApplicationBuilder builder = Builder();
            builder.WebHost.UseUrls(Url(port));
            builder.Services.AddLeaderElection("outbox")
                .UsePostgres(connectionString)
                .ServeLeaderEndpoints();
            WebApplication app = builder.Build();
            app.MapGet("/leader", (ILeaderStatus status) => new { status.IsLeader, status.Leader?.Address });
            app.MapPost("/flush", () => $"flushed with token {Leadership.Current!.Token.Number}").RequireLeader();
            await app.StartAsync();
            return app;
        }
    }

    [SkippableFact]
    public async Task A_program_without_a_host_campaigns_tries_and_observes()
    {
        string connectionString = await DatabaseAsync();
        using CancellationTokenSource over = new(Eventually.Deadline);
        CancellationToken cancellationToken = over.Token;
        await using NpgsqlDataSource dataSource = NpgsqlDataSource.Create(connectionString);
        await using (DbConnection setup = await dataSource.OpenConnectionAsync()) await new SqlFence("report").ProvisionAsync(setup);
        Func<Task>? whileWriting = null;

        using LeaderElection election = PostgresElection.Create("report", new() { ConnectionString = connectionString });
        SqlFence fence = new("report");
        whileWriting = async () =>
        {
            (await TryAsync()).ShouldBe("another replica is at work");
            using FirstLine output = new();
            await Should.ThrowAsync<OperationCanceledException>(ObserveAsync(output, output.Written));
            output.Line.ShouldEndWith(" leads with token 1");
        };

        await using (Leadership leadership = await election.CampaignAsync(cancellationToken))
        {
            await fence.ExecuteAsync(dataSource, leadership.Token, WriteReportAsync, leadership.Lost);
        }

        (await _server!.AskAsync("SELECT count(*) FROM report")).ShouldBe(1L);
        (await TryAsync()).ShouldBe("done with token 2");

        async Task WriteReportAsync(DbConnection connection, DbTransaction transaction, CancellationToken lost)
        {
            await using DbCommand command = connection.CreateCommand();
            command.CommandText = "CREATE TABLE report AS SELECT 1 AS total";
            await command.ExecuteNonQueryAsync(lost);
            await whileWriting!();
        }

        async Task<string> TryAsync()
        {
            await using Leadership? leadership = await election.TryCampaignAsync(cancellationToken);
            if (leadership is null) return "another replica is at work";
            return $"done with token {leadership.Token.Number}";
        }

        async Task ObserveAsync(TextWriter output, CancellationToken cancellationToken)
        {
            await foreach (LeaderInfo? leader in election.ObserveAsync(cancellationToken))
                output.WriteLine(leader is null ? "nobody leads" : $"{leader.CandidateId} leads with token {leader.TokenNumber}");
        }
    }

    [Fact]
    public async Task The_configuration_sets_the_options()
    {
        WebApplicationBuilder builder = Builder();
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(Page.Blocks("json").Single())));
        builder.Services.AddLeaderElection("billing")
            .Configure(builder.Configuration.GetSection("Billing"))
            .UseEtcd(builder.Configuration.GetSection("Etcd"));
        await using WebApplication app = builder.Build();

        app.Services.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get("billing").LeaseDuration
            .ShouldBe(TimeSpan.FromSeconds(15));
        app.Services.GetRequiredService<IOptionsMonitor<EtcdOptions>>().Get("billing").Endpoints.Count.ShouldBe(2);
    }

    [SkippableFact]
    public async Task A_test_moves_the_election_of_the_sample_to_memory()
    {
        string connectionString = await DatabaseAsync();
        // A stand-in for the receiver, so that the sample needs no broker.
        await using WebApplication inbox = Builder().Build();
        inbox.MapGet("/", () => new { Number = 0 });
        await inbox.StartAsync();
        string url = inbox.Urls.Single();
        await using (ChildProcess setup = ChildProcess.Start(
            "dotnet", [SampleSuite.Built("OutboxService"), "setup", $"--ConnectionStrings:Shop={connectionString}", $"--InboxUrl={url}"]))
            (await setup.WaitForExitAsync()).ShouldBe(0);
        await using WebApplicationFactory<Program> sample = new();
        WebApplicationFactory<Program> factory = sample.WithWebHostBuilder(
            host => host.UseContentRoot(AppContext.BaseDirectory).UseSetting("ConnectionStrings:Shop", connectionString)
                .UseSetting("Election:LeaseDuration", "00:00:30").UseSetting("InboxUrl", url));

        InMemoryElections elections = new();
        await using WebApplicationFactory<Program> replica = factory.WithWebHostBuilder(
            host => host.ConfigureTestServices(services => services.UseInMemoryElections(elections)));
        ILeaderStatus status = replica.Services.GetRequiredService<ILeaderStatus>();
        await Eventually.IsTrueAsync("the host leads", () => status.IsLeader);

        await using (await elections.TakeOverAsync("outbox"))   // as if another replica had won
        {
            Assert.False(status.IsLeader);                      // and the host's works have ended
        }

        await Eventually.IsTrueAsync("the host leads again", () => status.IsLeader);
        (await _server!.AskAsync("SELECT to_regclass('tenure_election') IS NULL")).ShouldBe(true);
    }

    private static WebApplicationBuilder Builder()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        return builder;
    }

    private async Task<string> DatabaseAsync() => (_server = await PostgresServer.StartAsync()).ConnectionString;

    internal sealed class OutboxRelay(ShopContext shop) : ILeaderWork
    {
        public async Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            using PeriodicTimer timer = new(TimeSpan.FromSeconds(1));
            while (await timer.WaitForNextTickAsync(lost))
                await shop.Outbox.Where(row => !row.IsSent).ExecuteUpdateAsync(set => set.SetProperty(row => row.IsSent, true), lost);
        }
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<OutboxRow> Outbox => Set<OutboxRow>();

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<OutboxRow>().WrittenOnlyByLeader("outbox", allowInserts: true);
        }
    }

    internal sealed class OutboxRow
    {
        public int Id { get; set; }

        public bool IsSent { get; set; }
    }

    private sealed class Reports
    {
        public TaskCompletionSource<FencingToken> Sent { get; } = new();

        public TaskCompletionSource<FencingToken> Warmed { get; } = new();

        public async Task SendAsync(FencingToken token, CancellationToken _) => Sent.TrySetResult(token);
    }

    private sealed class CacheWarmer(Reports reports) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken) =>
            reports.Warmed.TrySetResult(Leadership.Current!.Token);
    }

    private sealed class FirstLine : StringWriter
    {
        private readonly CancellationTokenSource _written = new(Eventually.Deadline);

        public CancellationToken Written => _written.Token;

        public string? Line { get; private set; }

        public override void WriteLine(string? value)
        {
            Line ??= value;
            _written.Cancel();
        }

        protected override void Dispose(bool disposing)
        {
            _written.Dispose();
            base.Dispose(disposing);
        }
    }
}
