namespace Tenure.Records;

/// <summary>A record of an election that is itself stored in records. Both kinds share one space of names.</summary>
internal sealed class StoreRecord(RecordClient client, TimeSpan pollInterval, ElectionRuntime runtime)
    : IVersionedObject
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

    public Task<IReadOnlyList<string>> CheckStoreAsync(CancellationToken cancellationToken) =>
        client.CheckStoreAsync(cancellationToken);
}
