namespace Tenure.Records;

/// <summary>A record of an election that is itself stored in records. Both kinds share one space of names.</summary>
internal sealed class StoreRecord(RecordClient client, string key, TimeSpan pollInterval, ElectionRuntime runtime)
    : IListableRecord
{
    public string Name => $"'{client.Name}'";

    /// <summary>The key keeps no dot, so each name belongs to only one pair of election and key.</summary>
    public static string NameOf(string election, string key) => $"{election}.record." + key
        .Replace("%", "%25", StringComparison.Ordinal)
        .Replace(".", "%2E", StringComparison.Ordinal);

    public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) =>
        client.ReadAsync(cancellationToken);

    public Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
        client.TryWriteAsync(content, expected, cancellationToken);

    /// <summary>Also ends when it is time to poll, because the store may not notify.</summary>
    public async Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
    {
        using TimeoutScope timeout = runtime.StartTimeout(pollInterval, cancellationToken);
        await client.WaitForChangeAsync(version, timeout.Token);
    }

    public async Task<IReadOnlyList<string?>> ListElectionsAsync(CancellationToken cancellationToken)
    {
        // A store that does not respond fails here, within the timeout of one request.
        await client.ReadAsync(cancellationToken);
        string ending = NameOf(election: "", key);
        return [.. (await client.ListNamesAsync(ending, cancellationToken))
            .Where(name => name is null || name.EndsWith(ending, StringComparison.Ordinal))
            .Select(name => name?[..^ending.Length])];
    }

    public Task<IReadOnlyList<string>> CheckStoreAsync(CancellationToken cancellationToken) =>
        client.CheckStoreAsync(cancellationToken);
}
