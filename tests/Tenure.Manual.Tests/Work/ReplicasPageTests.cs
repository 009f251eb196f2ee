using System.Data.Common;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Tenure.Manual.Tests.Work;

/// <summary>Runs the examples of docs/library/replicas.md unchanged, on Kestrel, with SQLite or PostgreSQL.</summary>
public sealed class ReplicasPageTests : IDisposable
{
    private readonly ManualPage _page = new("docs/library/replicas.md");
    private readonly ShopDatabase _shop = new();
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private string? _postgres;

    public void Dispose()
    {
        _client.Dispose();
        _shop.Dispose();
    }

    [Fact]
    public void The_examples_are_the_code_of_these_tests() => _page.ShouldHaveItsCodeInThisFile();

    [Fact]
    public async Task A_replica_that_is_put_back_waits_behind_its_successor()
    {
        await using WebApplication blue = await StartLeaderAsync("blue-1"), green = await StartAsync("green-1");

        (await _client.PostAsync($"{blue.Urls.Single()}/admin/take-out", content: null)).EnsureSuccessStatusCode();
        StatusOf(blue).IsLeader.ShouldBeFalse();
        await Eventually.IsTrueAsync("the other leads", () => StatusOf(green).IsLeader);
        (await _client.PostAsync($"{blue.Urls.Single()}/admin/put-back", content: null)).EnsureSuccessStatusCode();

        CandidateInfo[] candidates = (await _client.GetFromJsonAsync<CandidateInfo[]>($"{blue.Urls.Single()}/admin/candidates"))!;
        candidates.Select(candidate => (candidate.CandidateId, candidate.IsLeader)).ShouldBe([("green-1", true), ("blue-1", false)]);
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task The_command_lists_the_replicas_and_swaps_them()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        string elections = _postgres = server.ConnectionString;
        await using WebApplication blue = await StartLeaderAsync("blue-1"), green = await StartAsync("green-1", takenOut: true);
        using TempFolder folder = new();
        Dictionary<string, string> variables = new() { ["DATABASE"] = elections };

        CommandOutput swapped = await _page.RunShellAsync(0, folder.FullName, variables);
        CommandOutput listed = await _page.RunShellAsync(1, folder.FullName, variables);
        CommandOutput ofWork = await TenureCommand.RunAsync("replicas", "relay", "--connection", elections, "--json");
        CommandOutput unknown = await TenureCommand.RunAsync("replicas", "shop", "--connection", elections, "--take-out", "red-1");
        CommandOutput last = await TenureCommand.RunAsync("replicas", "shop", "--connection", elections, "--take-out", "green-1");

        swapped.Lines.ShouldBe(["'green-1' is put back", "'blue-1' is taken out"], swapped.ErrorText);
        listed.Text.ShouldMatch(@"^'blue-1' \(version .+\) is taken out\n'green-1' \(version .+\) runs, leads 'relay'$");
        ofWork.Lines[0].ShouldEndWith("""true,"leads":[],"waits":[]}""");
        ofWork.Lines[1].ShouldEndWith("""false,"leads":["relay"],"waits":[]}""");
        (unknown.ExitCode, last.ExitCode).ShouldBe((2, 0));
        last.ErrorText.ShouldContain("nothing runs");
    }

    private static ILeaderStatus StatusOf(WebApplication app) => app.Services.GetRequiredService<ILeaderStatus>();

    private async Task<WebApplication> StartLeaderAsync(string name)
    {
        WebApplication app = await StartAsync(name);
        await Eventually.IsTrueAsync("it leads", () => StatusOf(app).IsLeader);
        return app;
    }

    private async Task<WebApplication> StartAsync(string name, bool takenOut = false)
    {
        WebApplicationBuilder builder = _shop.NewReplica();
        builder.Configuration["Tenure:TakenOut"] = $"{takenOut}";
        builder.Services.ConfigureAll<LeaderElectionOptions>(options => options.CandidateId = name);
        builder.Services.AddAuthorizationBuilder().AddPolicy("operator", policy => policy.RequireAssertion(_ => true));
        if (_postgres is not null) builder.Services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(_postgres));
        TenureBuilder shop = _postgres is null ? builder.Services.AddTenure<ShopContext>("shop") : builder.Services.AddTenure("shop");
        shop.RunWhileLeader<IServiceProvider>("relay", (_, token) => Task.Delay(Timeout.Infinite, token));
        WebApplication app = builder.Build();

        var admin = app.MapGroup("/admin").RequireAuthorization("operator");
        admin.MapPost("/take-out", (TenureReplica replica, CancellationToken token) => replica.TakeOutAsync(token));
        admin.MapPost("/put-back", (TenureReplica replica) => replica.PutBack());

        admin.MapGet("/candidates", ([FromKeyedServices("relay")] ILeaderStatus status, CancellationToken token) =>
            status.GetCandidatesAsync(token));

        await app.StartAsync();
        return app;
    }
}
