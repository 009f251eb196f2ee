using Microsoft.CodeAnalysis;

namespace Tenure.Analyzers.Tests;

/// <summary>Code that a host runs for a leader: lambdas, hosted services and fenced endpoints.</summary>
public sealed class HostedCodeTests
{
    [Fact]
    public Task A_lambda_is_leader_work_also_if_it_ignores_its_leadership() => FindsInHostAsync("""
        election.RunWhileLeader((_, lost) => [|File.WriteAllTextAsync("a.txt", "text", lost)|])
            .RunWhileLeader((services, _, lost) => [|File.WriteAllTextAsync("a.txt", "text", lost)|]);
        File.Delete("b.txt");
        """);

    [Fact]
    public Task A_hosted_service_is_leader_work_if_it_is_registered_so() => FindsInHostAsync("""
        election.RunWhileLeader<Relay>().RunWhileLeader<Fenced>();
        builder.Services.AddHostedService<Everywhere>();

        class Relay : BackgroundService
        {
            protected override Task ExecuteAsync(CancellationToken stoppingToken) => [|File.WriteAllTextAsync("a.txt", "text", stoppingToken)|];
        }

        class Fenced(FencedDirectory reports, HttpClient client) : BackgroundService
        {
            protected override async Task ExecuteAsync(CancellationToken stoppingToken)
            {
                await reports.WriteAsync("a.txt", new byte[1], Leadership.Current!.Token, stoppingToken);
                client.DefaultRequestHeaders.Add(FencingToken.HeaderName, $"{Leadership.Current!.Token}");
                await client.DeleteAsync("/orders", stoppingToken);
            }
        }

        class Everywhere : BackgroundService
        {
            protected override Task ExecuteAsync(CancellationToken stoppingToken) => File.WriteAllTextAsync("a.txt", "text", stoppingToken);
        }
        """);

    [Fact]
    public Task An_endpoint_that_ignores_its_token_is_found() => FindsInHostAsync("""
        WebApplication app = builder.Build();
        app.MapPut("/a", (FencingToken token) => [|File.Delete("a.txt")|]).RequireAuthorization().RequireFencingToken();
        app.MapPut("/b", () => [|File.Delete("a.txt")|]).RequireFencingToken();
        app.MapPut("/c", (FencingToken {|TEN0003:token|}) => File.Delete("a.txt"));
        app.MapPut("/d", (FencingToken token, MemoryFence fence) => { using (fence.Enter(token)) File.Delete("a.txt"); }).RequireFencingToken();
        app.MapPut("/e", () => File.Delete("a.txt"));
        app.MapPut("/f", Delete).RequireFencingToken();

        static void Delete(FencingToken {|TEN0003:token|}) => File.Delete("a.txt");
        """);

    [Fact]
    public Task An_endpoint_that_reads_the_current_token_says_nothing_about_the_others() => FindsInHostAsync("""
        WebApplication app = builder.Build();
        app.MapPut("/a", () => { [|File.Delete("a.txt")|]; return Leadership.Current!.Token.Number; });
        app.MapPut("/b", Delete);
        app.MapPut("/c", (PartitionGroup group) => { File.Delete("c.txt"); group.RefreshNames(); });
        File.Delete("d.txt");

        static long Delete() { [|File.Delete("b.txt")|]; return Leadership.Current!.Token.Number; }
        """);

    [Fact]
    public Task Uploads_are_found_unless_their_name_has_the_token() => Analysis.FindsAsync("""
        using Amazon.S3;
        using Azure.Storage.Blobs;

        class Worker(IAmazonS3 s3, BlobContainerClient container, Stream file) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                await [|s3.PutObjectAsync(new() { BucketName = "reports", Key = "may" }, lost)|];
                await [|new Amazon.S3.Transfer.TransferUtility(s3).UploadAsync(file, "reports", "may", lost)|];
                await [|container.GetBlobClient("may").UploadAsync(file, overwrite: true, lost)|];
                await [|container.UploadBlobAsync("may", file, lost)|];

                string name = $"may.contents/{leadership.Token.Number}/{Guid.NewGuid():n}";
                await container.GetBlobClient(name).UploadAsync(file, lost);
                await s3.PutObjectAsync(new() { BucketName = "reports", Key = name }, lost);
                await s3.GetObjectAsync("reports", "may", lost);
                await container.DeleteBlobAsync("may.contents/1/old");
            }
        }
        """);

    private static Task FindsInHostAsync(string statements) => Analysis.FindsAsync(
        $$"""
        using Microsoft.AspNetCore.Builder;
        using Microsoft.Extensions.DependencyInjection;
        using Microsoft.Extensions.Hosting;

        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        LeaderElectionBuilder election = builder.Services.AddLeaderElection("report");
        {{statements}}
        """,
        OutputKind.ConsoleApplication);
}
