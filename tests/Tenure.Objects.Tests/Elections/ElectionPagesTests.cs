using Amazon.S3;
using Azure.Storage.Blobs;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Objects.Tests;

/// <summary>Hosts on Azure Blob Storage and S3. BackendPagesTests compares docs/backends/others.md with this file.</summary>
[Collection(nameof(OnBothStores))]
public sealed class ElectionPagesTests(Azurite azure, Minio minio)
{
    [SkippableFact]
    public async Task A_host_and_a_plain_candidate_meet_in_Azure_Blob_Storage()
    {
        await azure.BucketAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:Storage"] = AzureContainer.ConnectionString(azure.Port);

        BlobContainerClient container = new(builder.Configuration.GetConnectionString("Storage"), "elections");
        builder.Services.AddLeaderElection("report")
            .UseAzureBlobs(container)
            .RunWhileLeader<ReportWork>();

        using LeaderElection election = AzureBlobsElection.Create("report", container);

        await container.CreateAsync();
        await ShouldLeadAsync(builder, election);
    }

    [SkippableFact]
    public async Task A_host_uses_the_registered_blob_client_and_a_prefix()
    {
        await azure.BucketAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(new BlobServiceClient(AzureContainer.ConnectionString(azure.Port)));

        builder.Services.AddLeaderElection("report")
            .UseAzureBlobs(
                services => services.GetRequiredService<BlobServiceClient>().GetBlobContainerClient("shop"),
                blobs => blobs.Prefix = "elections/")
            .RunWhileLeader<ReportWork>();

        AzureContainer shop = new(azure.Port, "shop");
        await shop.CreateAsync();
        using LeaderElection observer =
            AzureBlobsElection.Create("report", shop.Client, new() { Prefix = "elections/" });
        await ShouldLeadAsync(builder, observer);
        (await shop.ListAsync("")).Except(["elections/report.record.tenure-reserve"]).ShouldBe(["elections/report"]);
    }

    [SkippableFact]
    public async Task A_host_and_a_plain_candidate_meet_in_S3()
    {
        await minio.BucketAsync();
        using AmazonS3Client s3 = new(S3Bucket.Credentials, S3Bucket.Settings(minio.Port));
        await s3.PutBucketAsync("shop-elections");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);

        builder.Services.AddSingleton<IAmazonS3>(s3);   // or AddAWSService<IAmazonS3>()
        builder.Services.AddLeaderElection("report")
            .UseS3("shop-elections")
            .RunWhileLeader<ReportWork>();

        using LeaderElection election = S3Election.Create("report", s3, "shop-elections");

        await ShouldLeadAsync(builder, election);
    }

    [SkippableFact]
    public async Task The_options_of_a_host_reach_S3()
    {
        IBucket bucket = await minio.BucketAsync();
        using AmazonS3Client s3 = new(S3Bucket.Credentials, S3Bucket.Settings(minio.Port));
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("report").RunWhileLeader<ReportWork>().UseS3(s3, S3Bucket.Bucket, options =>
            (options.Prefix, options.ConfigureWrite) = ("", request => request.ContentType = "application/json"));
        using LeaderElection observer = S3Election.Create("report", s3, S3Bucket.Bucket, new() { Prefix = "" });

        await ShouldLeadAsync(builder, observer);

        (await bucket.ListAsync("")).Except(["report.record.tenure-reserve"]).ShouldBe(["report"]);
        (await s3.GetObjectMetadataAsync(S3Bucket.Bucket, "report")).Headers.ContentType.ShouldBe("application/json");
    }

    private static async Task ShouldLeadAsync(HostApplicationBuilder builder, LeaderElection observer)
    {
        using IHost host = builder.Build();
        await host.StartAsync();
        await Eventually.HasAsync("the host leads", token => observer.GetLeaderAsync(token).AsTask());
        await host.StopAsync();
    }

    private sealed class ReportWork : ILeaderWork
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost) => Task.Delay(Timeout.Infinite, lost);
    }
}
