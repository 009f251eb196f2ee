using Amazon.S3;
using Azure.Storage.Blobs;

namespace Tenure.Examples.Tests;

/// <summary>These are only compiled, because they name a fixed address, or need a cloud's service or the reader's code.</summary>
internal static class CompiledExamples
{
    public static void UsePostgres(WebApplicationBuilder builder)
    {
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql("Host=localhost;Database=shop;Username=postgres"));
    }

    public static void UseMySql(WebApplicationBuilder builder)
    {
        string connection = "Server=localhost;Database=shop;User ID=shop;Password=secret";
        ServerVersion version = ServerVersion.Parse("8.4.2-mysql");   // or "10.11.19-mariadb"
        builder.Services.AddDbContext<ShopContext>(options => options.UseMySql(connection, version));
    }

    public static void UseOraclesProvider(WebApplicationBuilder builder)
    {
        string connection = "Server=localhost;Database=shop;User ID=shop;Password=secret";
        builder.Services.AddDbContext<ShopContext>(options => options.UseMySQL(connection));
    }

    public static void UseS3(WebApplicationBuilder builder, IAmazonS3 s3)
    {
        builder.Services.AddSingleton<IAmazonS3>(s3);   // or AddAWSService<IAmazonS3>()
        builder.Services.AddLeaderElection("report")
            .UseS3("shop-elections")
            .RunWhileLeader<ReportWork>();
        VersionedS3Object may = new(s3, "reports", "may");   // s3: your IAmazonS3
    }

    public static void UseAzureBlobs(WebApplicationBuilder builder)
    {
        BlobContainerClient container = new(builder.Configuration.GetConnectionString("Storage"), "elections");
        builder.Services.AddLeaderElection("report")
            .UseAzureBlobs(container)
            .RunWhileLeader<ReportWork>();
    }

    public static void UseConsul(WebApplicationBuilder builder)
    {
        builder.Services.AddLeaderElection("report")
            .UseConsul("http://127.0.0.1:8500")
            .RunWhileLeader<ReportWork>();
    }

    record Report(long Id, [property: Precision(6)] DateTimeOffset Night, int Process);

    internal static class OnKubernetes
    {
        public static void Add(WebApplicationBuilder builder)
        {
            builder.Services.AddLeaderElection("report").UseKubernetes().RunWhileLeader<Report>();
        }

        internal sealed class Report(ILogger<Report> logger) : ILeaderWork
        {
            public Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                logger.LogInformation("Leading with token {Token}", leadership.Token.Number);
                return Task.CompletedTask;   // your work, which must stop when lost is cancelled
            }
        }
    }

    internal static class FencedBlob
    {
        public static async Task AddAsync(WebApplicationBuilder builder, string[] args)
        {
            BlobContainerClient container = new(builder.Configuration.GetConnectionString("Reports"), "reports");
            VersionedBlob may = new(container.GetBlobClient("may"));
            if (args is ["provision"])   // once, by hand: dotnet run provision
            {
                await FencedObject.ProvisionAsync(may, "report");
                return;
            }

            builder.Services.AddSingleton(new FencedObject(may));
            builder.Services.AddLeaderElection("report")
                .UseLocal()
                .WithFence<FencedObject>()
                .RunWhileLeader<Report>();
        }

        sealed class Report(FencedObject report) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                byte[] last = await report.ReadAsync(lost) ?? [];   // null: nobody has written yet
                byte[] next = [.. last, .. "one more line\n"u8];
                await report.WriteAsync(next, leadership.Token, lost);
            }
        }
    }

    internal abstract class OrderedRelay
    {
        protected abstract TimeSpan Timeout { get; }

        public async Task RunAsync(OrderedRelay outbox, OrderedRelay destination, CancellationToken lost)
        {
            Position position = await destination.ReadPositionAsync(lost).WaitAsync(Timeout, lost);
            while (await outbox.NextBatchAsync(position, lost) is [_, ..] batch) position = await SendAsync(batch, lost);
        }

        protected abstract Task<Position> ReadPositionAsync(CancellationToken lost);

        protected abstract Task<OutboxMessage[]> NextBatchAsync(Position after, CancellationToken lost);

        protected abstract Task<Position> SendAsync(OutboxMessage[] batch, CancellationToken lost);

        internal sealed record Position;
    }
}
