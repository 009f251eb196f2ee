using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Tenure.Records;

namespace Tenure.Kubernetes;

/// <summary>
/// A record in an annotation of a Lease of its own, which nobody holds. Its version is the Lease's resourceVersion. It
/// is not in the election's Lease, where its writes would collide with renewals.
/// </summary>
/// <param name="election">The election's Lease.</param>
internal sealed class KubernetesRecord(Leases election, string key) : IListableRecord
{
    private const string Annotation = "tenure/record";

    private readonly Leases _leases = election.Beside(LeaseNameOf(election.Name, key));

    public string Name => _leases.Place;

    public async Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) =>
        await _leases.GetAsync(cancellationToken) is { } lease ? ContentOf(lease) : null;

    /// <summary>It reads first, for the Lease's uid and for the labels and annotations of others.</summary>
    public async Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        string text = Convert.ToBase64String(content.Span);
        if (expected is null)
            return (await _leases.CreateAsync(_leases.Vacant.WithAnnotation(Annotation, text), cancellationToken))?.ResourceVersion;
        if (await _leases.GetAsync(cancellationToken) is not { } lease || ContentOf(lease).Version != expected)
            return null;
        return (await _leases.ReplaceAsync(lease.WithAnnotation(Annotation, text), cancellationToken))?.ResourceVersion;
    }

    /// <summary>A watch begins with the present Lease, but says nothing about one that was deleted before.</summary>
    public async Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
    {
        await foreach (LeaseEvent received in _leases.WatchAsync(null, TimeSpan.FromMinutes(1), cancellationToken))
        {
            if (received.IsBookmark) continue;
            LeaseObject? lease = received.IsChange ? received.Lease : null;
            if (received == LeaseEvent.Begun) lease = await _leases.GetAsync(cancellationToken);
            if (lease?.ResourceVersion != version) return;
        }
    }

    public async Task<IReadOnlyList<string?>> ListElectionsAsync(CancellationToken cancellationToken)
    {
        string ending = $".tenure-record.{key}";
        return [.. (await _leases.ListNamesAsync(cancellationToken))
            .Where(name => name.EndsWith(ending, StringComparison.Ordinal))
            .Select(name => name[..^ending.Length])
            .Select(name => ObjectNames.Digest().IsMatch(name) ? null : name)];
    }

    /// <summary>The name is readable if Kubernetes allows it, because a Role may have to list it.</summary>
    private static string LeaseNameOf(string election, string key)
    {
        string readable = $"{election}.tenure-record.{key}";
        if (!key.Contains('.', StringComparison.Ordinal) && ObjectNames.SubdomainProblem(readable) is null)
            return readable;
        byte[] digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{election}/{key}"));
        return "tenure-record-" + Convert.ToHexStringLower(digest, 0, 16);
    }

    private VersionedContent ContentOf(LeaseObject lease) =>
        lease is { ResourceVersion: { } version, Record.Holder: null }
        && lease.Annotation(Annotation) is { } text && Base64.IsValid(text)
            ? new VersionedContent(Convert.FromBase64String(text), version)
            : throw RecordEnvelope.NotARecord(Name);
}
