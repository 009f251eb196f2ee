using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;

namespace Tenure.Objects.Tests;

/// <summary>The container of the tests in Azurite.</summary>
internal sealed class AzureContainer(int port, string name = "tests", string? key = null) : IBucket
{
    public const string Account = "tenure";

    /// <summary>The server accepts the key that the tests give to it.</summary>
    public static readonly string Key = Convert.ToBase64String("the key of the tests"u8);

    public BlobContainerClient Client { get; } =
        new(new Uri($"http://127.0.0.1:{port}/{Account}/{name}"), new StorageSharedKeyCredential(Account, key ?? Key));

    public static string ConnectionString(int port) =>
        $"AccountName={Account};AccountKey={Key};BlobEndpoint=http://127.0.0.1:{port}/{Account}";

    public Task CreateAsync() => Client.CreateAsync();

    public IVersionedObject Open(string name) => new VersionedBlob(Client.GetBlobClient(name));

    public LeaderElection CreateCandidate(string election, LeaderElectionOptions? options, TimeProvider? time) =>
        AzureBlobsElection.Create(
            election, Client, new() { PollInterval = ObjectServer.PollInterval(options) }, options, time);

    public async Task<IReadOnlyList<string>> ListAsync(string prefix)
    {
        List<string> names = [];
        await foreach (BlobItem blob in Client.GetBlobsAsync(BlobTraits.None, BlobStates.None, prefix, default)) names.Add(blob.Name);
        return names;
    }

    public Task DeleteAsync(string name) => Client.DeleteBlobAsync(name);
}
