using Tenure.Records;

namespace Tenure.Consul;

/// <summary>
/// A record in the key <c>ELECTION/records/KEY</c>. Its version is the key's ModifyIndex. The name of an election has
/// its slashes encoded, so no election has such a key.
/// </summary>
internal sealed class ConsulRecord(ConsulClient client, ConsulOptions options, string election, string key)
    : IListableRecord
{
    private readonly string _path =
        ElectionKey.NameOf($"{ElectionKey.NameOf(options.KeyPrefix, election)}/records/", key);

    public string Name => $"the Consul key {_path}";

    public async Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) =>
        (await ReadAsync(index: 0, cancellationToken)).Entry is { } entry
            ? new VersionedContent(entry.Value, RecordVersion.Of(entry.ModifyIndex))
            : null;

    /// <summary>Unlike a plain conditional write, a transaction returns the new index.</summary>
    public async Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        if (RecordVersion.Parse(expected) is not { } index) return null;
        KeyStep write = new("cas", _path, content.ToArray(), Index: index);
        return await client.TransactAsync([write], cancellationToken) is { } written
            ? RecordVersion.Of(written.ModifyIndex)
            : null;
    }

    public async Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
    {
        KeySnapshot seen = await ReadAsync(index: 0, cancellationToken);
        if ((seen.Entry?.ModifyIndex ?? 0) == RecordVersion.Parse(version))
            await ReadAsync(Math.Max(seen.Index, 1), cancellationToken);
    }

    public async Task<IReadOnlyList<string?>> ListElectionsAsync(CancellationToken cancellationToken) =>
        [.. await new ElectionKey(options.KeyPrefix, client).ListFoldersAsync(cancellationToken)];

    private Task<KeySnapshot> ReadAsync(ulong index, CancellationToken cancellationToken) =>
        new ElectionKey(_path, client).ReadAsync(index, options.WaitTime, cancellationToken);
}
