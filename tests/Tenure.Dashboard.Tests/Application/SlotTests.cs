using System.Collections.Concurrent;
using System.Data.Common;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Npgsql;
using Xunit.Abstractions;

namespace Tenure.Dashboard.Tests.Application;

/// <summary>Two slots of one service on Kestrel and PostgreSQL. Clients keep sending requests to both.</summary>
public sealed class SlotTests(ITestOutputHelper output) : IDisposable
{
    private static readonly string[] Tenants = ["acme", "bolt", "cord", "dyne"];

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly PortLease _bluePort = PortLease.Take(), _greenPort = PortLease.Take();
    private readonly ConcurrentQueue<string> _failures = [];
    private int _accepted;

    public void Dispose()
    {
        foreach (IDisposable each in (IDisposable[])[_client, _bluePort, _greenPort]) each.Dispose();
    }

    [Fact]
    public async Task The_idle_slot_is_taken_out_and_put_back_under_load_with_no_failed_request_and_no_lost_tick()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        await server.AskAsync("CREATE TABLE effect (id serial, kind text, slot text, tick bigint)");
        await using WebApplication blue = NewSlot(server, "blue", _bluePort), green = NewSlot(server, "green", _greenPort);
        await blue.StartAsync();
        await DoesAllAsync("blue");
        await green.StartAsync();
        using CancellationTokenSource over = new();
        string[] paths = ["/orders", .. Tenants.Select(tenant => $"/tenants/{tenant}/invoices")];
        Task load = Task.WhenAll(
            from slot in (WebApplication[])[blue, green] from path in paths select SendAsync(slot.Urls.Single() + path, over.Token));

        (await LastIdAsync(server, "slot = 'green'")).ShouldBe(0);
        for (int swap = 0; swap < 3; swap++)
        {
            (WebApplication idle, WebApplication live) = swap == 1 ? (green, blue) : (blue, green);
            live.Services.GetRequiredService<TenureReplica>().PutBack();

            // The last swap does not wait, so the group is empty for a moment.
            PartitionGroup group = live.Services.GetRequiredKeyedService<PartitionGroup>("imports");
            if (swap < 2) await Eventually.IsTrueAsync("it has joined", () => group.Self is not null);
            await idle.Services.GetRequiredService<TenureReplica>().TakeOutAsync().WaitAsync(Eventually.Deadline);
            string ofIdle = $"slot = '{idle.Configuration["Slot"]}'";
            long last = await LastIdAsync(server, ofIdle);

            await DoesAllAsync(live.Configuration["Slot"]!);
            (await LastIdAsync(server, ofIdle)).ShouldBe(last);
            HealthReport health = await idle.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
            health.Entries.Values.Select(entry => $"{entry.Status} {entry.Description}").Order()
                .ShouldBe(["Healthy 'imports': is taken out", "Healthy 'orders': is taken out", "Healthy 'shop': is taken out"]);
        }

        await over.CancelAsync();
        await load;
        _failures.ShouldBeEmpty();
        (await server.AskAsync("SELECT count(*) FROM effect WHERE kind = 'request'")).ShouldBe((long)_accepted);
        long[] ticks = (long[])(await server.AskAsync("SELECT array_agg(tick ORDER BY tick) FROM effect WHERE kind = 'tick'"))!;
        ticks.ShouldBe(ticks.Select((_, index) => ticks[0] + index));
        output.WriteLine($"{_accepted} requests, {ticks.Length} ticks");

        async Task DoesAllAsync(string slot)
        {
            long since = await LastIdAsync(server, "true");
            string recent = $"FROM effect WHERE slot = '{slot}' AND id > {since}";
            await Eventually.IsTrueAsync($"{slot} does all work", async _ => true.Equals(await server.AskAsync(
                $"SELECT count(DISTINCT kind) = {Tenants.Length + 2} AND count(*) FILTER (WHERE kind = 'tick') > 2 "
                + $"{recent} AND kind <> 'request'")));
        }
    }

    private static async Task<long> LastIdAsync(PostgresServer server, string condition) =>
        (int)(await server.AskAsync($"SELECT coalesce(max(id), 0) FROM effect WHERE {condition}"))!;

    private static WebApplication NewSlot(PostgresServer server, string slot, PortLease port)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(
            [$"--urls=http://127.0.0.1:{port.Number}", $"--Slot={slot}", $"--Tenure:TakenOut={slot == "green"}"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(server.ConnectionString));
        builder.Services.AddScoped(scope => new Effects(scope.GetRequiredService<DbConnection>(), slot));
        builder.Services.AddTenure("shop")
            .UseTenants<IServiceProvider>((_, _) => Task.FromResult(Tenants))
            .AddAtomicJob<Effects>("clock", "* * * * * *", (effects, tick, _) => effects.AddAsync("tick", tick.Time.ToUnixTimeSeconds()))
            .RunWhileLeader<Effects>("orders", (effects, token) => effects.RepeatAsync("leader", token))
            .AddLeaderElection("orders", election => election.ServeLeaderEndpoints())
            .RunForEachTenant<Effects>("imports", (effects, tenant, token) => effects.RepeatAsync(tenant, token))
            .ConfigureElections(election =>
            {
                if (election.Name == "imports") election.ServeOwnerEndpoints();
            });
        WebApplication app = builder.Build();
        app.MapPost("/orders", (Effects effects) => effects.AddAsync("request")).RequireLeader();
        app.MapPost("/tenants/{tenant}/invoices", (Effects effects) => effects.AddAsync("request")).RequireOwner("tenant");
        return app;
    }

    private async Task SendAsync(string url, CancellationToken over)
    {
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(50));
        while (!over.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            using HttpResponseMessage response = await _client.PostAsync(url, content: null, CancellationToken.None);
            if (response.StatusCode == HttpStatusCode.OK) Interlocked.Increment(ref _accepted);
            else _failures.Enqueue($"{url}: {response.StatusCode} {await response.Content.ReadAsStringAsync(CancellationToken.None)}");
        }
    }

    private sealed class Effects(DbConnection connection, string slot)
    {
        public async Task AddAsync(string kind, long tick = 0)
        {
            await connection.OpenAsync();
            await using DbCommand command = connection.CreateCommand();
            command.CommandText = $"INSERT INTO effect (kind, slot, tick) VALUES ('{kind}', '{slot}', {tick})";
            await command.ExecuteNonQueryAsync();
            await connection.CloseAsync();
        }

        public async Task RepeatAsync(string kind, CancellationToken token)
        {
            using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(200));
            while (await pace.WaitForNextTickAsync(token)) await AddAsync(kind);
        }
    }
}
