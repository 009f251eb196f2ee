// One replica of a shop with a leader, three jobs and a group. tools/incidents/service.py starts three, plants a
// fault, and keeps their logs. With --provision true, the program only creates the fence.

using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Tenure;
using Tenure.IncidentService;

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
ConfigurationManager settings = builder.Configuration;
string connectionString = settings.Required("postgres");
await using NpgsqlDataSource database = NpgsqlDataSource.Create(connectionString);

if (settings.GetValue<bool>("provision"))
{
    await using NpgsqlConnection connection = await database.OpenConnectionAsync();
    await new SqlFence("outbox").ProvisionAsync(connection);
    return;
}

string candidate = settings.Required("candidate");
using Journal journal = new(settings.Required("journal"));
journal.RecordLosses();
Loggers.Add(builder, candidate);
builder.Services.AddSingleton(database).AddSingleton(journal).AddSingleton<Shop>();

builder.Services.AddLeaderElection("outbox").Configure(Configure).UsePostgres(connectionString)
    .WithSqlFence(_ => database)
    .RunWhileLeader((services, leadership, lost) =>
        journal.HoldAsync("outbox", leadership, () => ShopOf(services).RelayAsync(leadership, lost)));

builder.Services.AddTenure("shop")
    .WithoutDatabase(election => election.Configure(Configure).UsePostgres(connectionString))
    .Configure(options => options.ConfigureJobDefaults(job => job.Attempts = 1))
    .AddJob("report", "@every 3s", Job(seconds: 1), job => job.Attempts = settings.GetValue("attempts", 1))
    .AddJob("invoices", "@every 4s", Job(seconds: 0.8))
    .AddJob("cleanup", "@every 5s", Job(seconds: 0.3));

builder.Services.AddLeaderElection("orders").Configure(Configure).UsePostgres(connectionString)
    .RunForEachPartition(
        6,
        (services, partition, leadership, lost) =>
            journal.HoldAsync($"orders/{partition.Number}", leadership, () => ShopOf(services).ShipAsync(partition, lost)),
        group => group.SettleTime = TimeSpan.FromSeconds(1));

await builder.Build().RunAsync();

void Configure(LeaderElectionOptions options)
{
    options.CandidateId = candidate;
    options.LeaseDuration = TimeSpan.FromSeconds(3);
    options.RetryDelay = TimeSpan.FromSeconds(1);
}

Func<Shop, Tick, CancellationToken, Task> Job(double seconds) => (shop, tick, lost) =>
    journal.RunAsync(tick, Leadership.Current!, () => shop.SummarizeAsync(tick, seconds, lost), lost);

static Shop ShopOf(IServiceProvider services) => services.GetRequiredService<Shop>();
