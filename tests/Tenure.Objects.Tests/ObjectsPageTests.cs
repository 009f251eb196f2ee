using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

#pragma warning disable IDE0040 // The examples are copies from the manual, where they are top-level types.

namespace Tenure.Objects.Tests;

/// <summary>Runs the examples on objects in docs/fences/other.md, and the recipes that docs/reference/fences.md describes.</summary>
[Collection(nameof(OnBothStores))]
public sealed class ObjectsPageTests(Azurite azure, Minio minio)
{
    [SkippableFact]
    public async Task The_host_writes_to_the_provisioned_object()
    {
        await azure.BucketAsync();
        await new BlobContainerClient(ConnectionString, "reports").CreateAsync();

        await RunAsync(["provision"]);
        await RunAsync([]);
    }

    [SkippableFact]
    public async Task The_clean_up_of_one_object_keeps_the_contents_of_others_in_the_container()
    {
        IBucket bucket = await azure.BucketAsync();
        BlobContainerClient container = new AzureContainer(azure.Port).Client;
        (string Name, long Token)[] writes = [("june", 1), ("may/draft", 1), ("may", 2), ("may", 3)];
        foreach ((string name, long token) in writes)
        {
            await FencedObject.ProvisionAsync(bucket.Open(name), "report");
            await PublishAsync(container, name, new MemoryStream([1]), FencingToken.Create("report", token, "a"));
        }

        await new FencedObject(bucket.Open("may")).RaiseAsync(FencingToken.Create("report", 4, "a"));
        await CleanUpAsync(container, "may");

        List<string> live = [];
        foreach (string name in writes.Select(write => write.Name).Distinct())
            live.AddRange(name, Encoding.UTF8.GetString((await new FencedObject(bucket.Open(name)).ReadAsync())!));
        (await bucket.ListAsync("")).ShouldBe(live, ignoreOrder: true);
    }

    [SkippableFact]
    public async Task An_object_in_S3_is_provisioned()
    {
        await minio.BucketAsync();
        using AmazonS3Client s3 = new(S3Bucket.Credentials, S3Bucket.Settings(minio.Port));
        await s3.PutBucketAsync("reports");

        VersionedS3Object may = new(s3, "reports", "may");   // s3: your IAmazonS3

        await FencedObject.ProvisionAsync(may, "report");
    }

    /// <summary>An unsigned payload needs TLS, so a stand-in takes the request.</summary>
    [Fact]
    public async Task The_flags_for_R2_reach_the_request_beside_the_condition()
    {
        using RecordingClient s3 = new(minio.Port);

        VersionedS3Object may = new(s3, "reports", "may") { ConfigureWrite = request => request.DisablePayloadSigning = true };

        await may.TryWriteAsync(default, "version", default);
        (s3.Last!.DisablePayloadSigning, s3.Last.DisableDefaultChecksumValidation, s3.Last.IfMatch).ShouldBe((true, true, "version"));
    }

    static async Task PublishAsync(BlobContainerClient container, string name, Stream file, FencingToken token)
    {
        FencedObject fenced = new(new VersionedBlob(container.GetBlobClient(name)));
        await fenced.RaiseAsync(token);   // a former leader is refused here, before it uploads
        string content = $"{name}.contents/{token.Number}/{Guid.NewGuid():n}";
        await container.GetBlobClient(content).UploadAsync(file);
        await fenced.WriteAsync(Encoding.UTF8.GetBytes(content), token);
    }

    static async Task CleanUpAsync(BlobContainerClient container, string name)
    {
        FencedObject fenced = new(new VersionedBlob(container.GetBlobClient(name)));
        long highest = (await fenced.GetStatusAsync()).Highest?.Number ?? 0;
        string current = Encoding.UTF8.GetString(await fenced.ReadAsync() ?? []);
        string prefix = $"{name}.contents/";
        await foreach (BlobItem content in container.GetBlobsAsync(BlobTraits.None, BlobStates.None, prefix, default))
        {
            bool isOld = content.Name[prefix.Length..].Split('/') is [var first, _] && long.TryParse(first, out long number)
                && number < highest;
            if (isOld && content.Name != current) await container.DeleteBlobAsync(content.Name);
        }
    }

    private string ConnectionString => AzureContainer.ConnectionString(azure.Port);

    private async Task RunAsync(string[] args)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:Reports"] = ConnectionString;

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

        using TempFolder elections = new();
        builder.Services.Configure<LocalOptions>("report", local => local.Directory = elections.FullName);
        using IHost host = builder.Build();
        await host.StartAsync();
        await Eventually.IsTrueAsync(
            "the leader has written",
            async cancellationToken => await new FencedObject(may).ReadAsync(cancellationToken) is not null);
        await host.StopAsync();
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

    private sealed class RecordingClient(int port) : AmazonS3Client(S3Bucket.Credentials, S3Bucket.Settings(port))
    {
        public PutObjectRequest? Last { get; private set; }

        public override Task<PutObjectResponse> PutObjectAsync(PutObjectRequest request, CancellationToken cancellationToken = default)
        {
            Last = request;
            return Task.FromResult(new PutObjectResponse());
        }
    }
}
