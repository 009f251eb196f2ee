using System.Net.Http.Json;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Tenure.Examples.Tests;

public sealed class FileTests : FolderExampleHost
{
    [Fact]
    public async Task A_job_writes_files()
    {
        AddShopContext();
        await FencedDirectory.ProvisionAsync("reports", "nightly-report");
        builder.Services.AddFencedDirectory("reports");
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<FileReport>("nightly-report", "30 2 * * *", (job, token) => job.WriteAsync(token))
            .WithFence<FencedDirectory>("nightly-report");
        await StartAsync();

        await RunAsync("nightly-report");

        File.Exists("reports/log").ShouldBeTrue();
    }

    [Fact]
    public async Task The_leader_sends_its_token_over_HTTP()
    {
        await FencedDirectory.ProvisionAsync("reports", "nightly-report");
        builder.Configuration["Reports:Url"] = Url;
        builder.Configuration["Reports:Key"] = "worker";
        builder.Services.AddLeaderElection("nightly-report").UseLocal(Folder["elections"]).RunWhileLeader<NightlyReport>();

        await StartAsync(HttpService.Build(builder));

        await Eventually.IsTrueAsync("the report is stored", () => File.Exists("reports/2026-01-31.json"));
    }

    [Fact]
    public async Task The_leader_sends_its_token_over_gRPC()
    {
        await FencedDirectory.ProvisionAsync("reports", "nightly-report");
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.ConfigureEndpointDefaults(port => port.Protocols = HttpProtocols.Http2));
        builder.Services.AddFencedDirectory("reports");
        builder.Services.AddGrpc(options => options.Interceptors.Add<FenceInterceptor>());
        using GrpcChannel channel = GrpcChannel.ForAddress(Url, new() { HttpHandler = new SocketsHttpHandler { UseProxy = false } });
        builder.Services.AddLeaderElection("nightly-report").UseLocal(Folder["elections"]).RunWhileLeader(async (_, leadership, lost) =>
        {
            var service = new Reports.ReportsClient(channel.Intercept(new FencingTokenInterceptor(leadership.Token)));
            await service.WriteAsync(new Line(), new Metadata { { "Authorization", "Bearer worker" } }, cancellationToken: lost);
            await Outside.CallAsync("written");
        });
        WebApplication app = builder.Build();
        app.MapGrpcService<ReportService>();
        await StartAsync(app);

        await Outside.GetsAsync("written");
        File.Exists("reports/today").ShouldBeTrue();
    }

    internal sealed class FileReport(FencedDirectory reports)
    {
        public async Task WriteAsync(CancellationToken cancellationToken)
        {
            FencingToken token = Leadership.Current!.Token;
            await reports.WriteAsync("result.csv", "day,total\n"u8.ToArray(), token, cancellationToken);
            await reports.AppendAsync("log", "done\n"u8.ToArray(), token, cancellationToken);
        }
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

    private sealed class ReportService(FencedDirectory reports) : Reports.ReportsBase
    {
        [Authorize(Roles = "worker")]
        public override async Task<Line> Write(Line request, ServerCallContext context)
        {
            await reports.WriteAsync("today", request.ToByteArray(), context.GetFencingToken());
            return request;
        }
    }

    private static class HttpService
    {
        public static WebApplication Build(WebApplicationBuilder builder)
        {
            builder.Services.AddFencedDirectory("reports");
            builder.Services.AddAuthorization();
            var app = builder.Build();

            app.MapPut("/reports/{day}", StoreAsync)
                .RequireAuthorization(policy => policy.RequireRole("worker"))
                .RequireFencingToken();
            return app;
        }

        static Task StoreAsync(
            DateOnly day, Report report, [FromHeader(Name = FencingToken.HeaderName)] FencingToken token, FencedDirectory reports) =>
            reports.WriteAsync($"{day:yyyy-MM-dd}.json", JsonSerializer.SerializeToUtf8Bytes(report), token);

        sealed record Report(int Total);
    }
}
