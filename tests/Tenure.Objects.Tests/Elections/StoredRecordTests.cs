using System.Text.Json;

namespace Tenure.Objects.Tests;

[Collection(nameof(Azurite))]
public sealed class AzureBlobsStoredRecordTests(Azurite server) : ObjectStoredRecordTests(server, "azure-blobs.json")
{
    protected override (IBucket, string[]) Open(int port, string name) =>
        (new AzureContainer(port, name), ["--connection", AzureContainer.ConnectionString(port), "--container", name]);
}

[Collection(nameof(Minio))]
public sealed class S3StoredRecordTests(Minio server) : ObjectStoredRecordTests(server, "s3.json")
{
    protected override (IBucket, string[]) Open(int port, string name) =>
        (new S3Bucket(port, name), ["--backend", "s3", "--endpoints", $"http://127.0.0.1:{port}", "--bucket", name]);
}

public abstract class ObjectStoredRecordTests(ObjectServer server, string export) : StoredRecordSuite(export)
{
    private IBucket _bucket = null!;

    protected abstract (IBucket Bucket, string[] Place) Open(int port, string name);

    protected override async Task<string[]> StartAsync()
    {
        await server.BucketAsync();
        (_bucket, string[] place) = Open(server.Port, $"kept-{Guid.NewGuid():N}");
        await _bucket.CreateAsync();
        return place;
    }

    protected override async Task ExportAsync(string file)
    {
        Dictionary<string, byte[]> objects = [];
        foreach (string name in await _bucket.ListAsync(""))
            objects[name] = (await _bucket.Open(name).ReadAsync(CancellationToken.None))!.Content.ToArray();
        await File.WriteAllTextAsync(file, $"{JsonSerializer.SerializeToNode(objects)}\n");
    }

    protected override async Task ImportAsync(string file)
    {
        string text = await File.ReadAllTextAsync(file);
        foreach ((string name, byte[] content) in JsonSerializer.Deserialize<Dictionary<string, byte[]>>(text)!)
            await _bucket.Open(name).TryWriteAsync(content, expected: null, CancellationToken.None);
    }
}
