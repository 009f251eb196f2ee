using System.Net;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Tenure.AspNetCore.Tests.Grpc;

#pragma warning disable IDE0040 // The examples are copies from the manual, where they are top-level types.

namespace Tenure.AspNetCore.Tests;

/// <summary>Fenced HTTP and gRPC services, with the examples of docs/fences/other.md and its reference.</summary>
public sealed class HttpPageTests : IAsyncLifetime
{
    private const string Stored = "reports/2026-01-31.json";

    private static readonly ManualPage Reference = new("docs/reference/fences.md");

    private FencedDirectory _reports = null!;

    public async Task InitializeAsync()
    {
        // The example's path is relative to the working directory of the process.
        if (Directory.Exists("reports")) Directory.Delete("reports", recursive: true);
        _reports = await FencedDirectory.ProvisionAsync("reports", "report", new() { OnlyThisMachine = true });
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task The_leader_stores_its_report_until_the_next_one_has_begun()
    {
        await using WebApplication server = await ServeAsync();
        using LeaderElection election = LeaderElection.CreateInMemory("report", new InMemoryElections());
        await using Leadership leadership = await election.CampaignAsync();
        ConfigurationManager settings = new() { ["Reports:Url"] = server.Urls.Single(), ["Reports:Key"] = "worker" };

        await new NightlyReport(settings).RunAsync(leadership, default);

        File.ReadAllText(Stored).ShouldBe("""{"Total":42}""");
        await _reports.RaiseAsync(FencingToken.Create("report", leadership.Token.Number + 1, "next"));
        await Should.ThrowAsync<FenceRefusedException>(new NightlyReport(settings).RunAsync(leadership, default));
        IHttpClientFactory clients = server.Services.GetRequiredService<IHttpClientFactory>();

        HttpClient service = clients.CreateClient("reports");
        service.DefaultRequestHeaders.Add(FencingToken.HeaderName, $"{leadership.Token}");

        service.DefaultRequestHeaders.Authorization = new("Bearer", "worker");
        await Should.ThrowAsync<FenceRefusedException>(service.PutAsJsonAsync($"{server.Address()}reports/2026-01-31", new Report(1)));
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Curl_stores_a_report()
    {
        Installed.Program("curl", "curl");
        await using WebApplication server = await ServeAsync();
        using TempFolder folder = new();
        File.WriteAllText(folder["report.json"], """{"total":7}""");

        CommandOutput curl = await Reference.RunShellAsync(1, folder.FullName, new Dictionary<string, string>
        {
            ["REPORTS_URL"] = server.Urls.Single(),
            ["REPORTS_KEY"] = "worker",
            ["TENURE_SCOPE"] = "report",
            ["TENURE_TOKEN"] = "1",
            ["TENURE_HOLDER"] = "a",
            ["no_proxy"] = "127.0.0.1",
        });

        curl.ExitCode.ShouldBe(0, curl.ErrorText);
        File.ReadAllText(Stored).ShouldBe("""{"Total":7}""");
    }

    [Fact]
    public async Task The_leader_writes_over_grpc()
    {
        WebApplicationBuilder builder = Builder(HttpProtocols.Http2);
        builder.Services.AddFencedDirectory("reports");

        builder.Services.AddGrpc(options => options.Interceptors.Add<FenceInterceptor>());

        await using WebApplication server = builder.Build();
        server.MapGrpcService<Service>();
        await server.StartAsync();
        using LeaderElection election = LeaderElection.CreateInMemory("report", new InMemoryElections());
        await using Leadership leadership = await election.CampaignAsync();
        using GrpcChannel channel = GrpcChannel.ForAddress(server.Address());

        var service = new Reports.ReportsClient(channel.Intercept(new FencingTokenInterceptor(leadership.Token)));

        await service.WriteAsync(new Line { Text = "done" }, new Metadata { { "Authorization", "Bearer worker" } });
        Line.Parser.ParseFrom(await _reports.ReadAsync("today")).Text.ShouldBe("done");
    }

    [Fact]
    public void Data_in_memory_changes_inside_the_fence()
    {
        (MemoryFence fence, FencingToken token, string product, int price) =
            (new("report"), FencingToken.Create("report", 1, "a"), "tea", 3);
        Dictionary<string, int> prices = [];

        using (fence.Enter(token)) prices[product] = price;

        prices["tea"].ShouldBe(3);
    }

    private static WebApplicationBuilder Builder(HttpProtocols protocols)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => port.Protocols = protocols));
        builder.Logging.ClearProviders();
        RoleAuthentication.AddTo(builder.Services);
        return builder;
    }

    private static async Task<WebApplication> ServeAsync()
    {
        WebApplicationBuilder builder = Builder(HttpProtocols.Http1);

        builder.Services.AddHttpClient("reports").AddFencingTokenHandler();

        builder.Services.AddFencedDirectory("reports");
        builder.Services.AddAuthorization();
        var app = builder.Build();

        app.MapPut("/reports/{day}", StoreAsync)
            .RequireAuthorization(policy => policy.RequireRole("worker"))
            .RequireFencingToken();

        static Task StoreAsync(
            DateOnly day, Report report, [FromHeader(Name = FencingToken.HeaderName)] FencingToken token, FencedDirectory reports) =>
            reports.WriteAsync($"{day:yyyy-MM-dd}.json", JsonSerializer.SerializeToUtf8Bytes(report), token);

        await app.StartAsync();
        return app;
    }

    sealed class NightlyReport(IConfiguration settings) : ILeaderWork
    {
        public async Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            using HttpClient service = new(new FencingTokenHandler(leadership.Token));
            service.DefaultRequestHeaders.Authorization = new("Bearer", settings["Reports:Key"]);
            var response = await service.PutAsJsonAsync($"{settings["Reports:Url"]}/reports/2026-01-31", new { Total = 42 }, lost);
            response.EnsureSuccessStatusCode();
        }
    }

    private sealed class Service(FencedDirectory reports) : Reports.ReportsBase
    {
        [Authorize(Roles = "worker")]
        public override async Task<Line> Write(Line request, ServerCallContext context)
        {
            await reports.WriteAsync("today", request.ToByteArray(), context.GetFencingToken());
            return request;
        }
    }
}

sealed record Report(int Total);
