using System.Text;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// Tests whether a store's conditional write is good enough for a fence. The probe uses the fenced object itself, and
/// only while it has accepted no token. Other processes may provision or raise the same object in the meantime.
/// </summary>
internal sealed class ConditionalWriteProbe(IVersionedObject stored, string scope)
{
    private const int Rounds = 4, ConcurrentWrites = 8;

    /// <summary>S3 may refuse a correct condition while another request for the object is in progress.</summary>
    private const int MaxRefusals = 5;

    /// <summary>Makes the object unusable as a fence, so that nobody relies on it after a failed provisioning.</summary>
    private static readonly byte[] Unusable =
        Encoding.UTF8.GetBytes("This store does not check the condition of a write, so it cannot have a fence.");

    private readonly ObjectManifest _empty = ObjectManifest.Empty(scope);

    /// <exception cref="NotSupportedException">The store cannot have a fence.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await ThrowIfUncheckedAsync(RecordVersion.NeverIssued, "If-Match", cancellationToken);
        await ThrowIfUncheckedAsync(expected: null, "If-None-Match", cancellationToken);
        await ThrowIfRefusedAsync(cancellationToken);
        for (int round = 0; round < Rounds && await VersionOfEmptyAsync(cancellationToken) is { } version; round++)
            await ThrowIfNotAtomicAsync(version, cancellationToken);
    }

    private async Task ThrowIfUncheckedAsync(string? expected, string header, CancellationToken cancellationToken)
    {
        if (await stored.TryWriteAsync(Unusable, expected, cancellationToken) is not null)
            throw Unsupported($"replaces an object although the condition of the write ({header}) does not hold");
    }

    private async Task ThrowIfRefusedAsync(CancellationToken cancellationToken)
    {
        if (await VersionOfEmptyAsync(cancellationToken) is not { } version) return;
        Backoff backoff = new(TimeSpan.FromSeconds(1), ElectionRuntime.Of(time: null));
        for (int refusals = 0; refusals < MaxRefusals; refusals++)
        {
            if (await TouchAsync(version, cancellationToken) || await VersionOfEmptyAsync(cancellationToken) != version) return;
            await backoff.PauseAsync(cancellationToken);
        }

        throw Unsupported($"refuses a write although its condition (If-Match) is the version {version} that the store has just returned");
    }

    private async Task ThrowIfNotAtomicAsync(string version, CancellationToken cancellationToken)
    {
        Task<bool>[] writes =
            [.. Enumerable.Range(0, ConcurrentWrites).Select(_ => Task.Run(() => TouchAsync(version, cancellationToken)))];
        // A store may throttle concurrent writes to one object. That is no fault, unless all of them fail.
        Task all = Task.WhenAll(writes);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!writes.Any(write => write.IsCompletedSuccessfully)) await all;

        int accepted = writes.Count(write => write is { IsCompletedSuccessfully: true, Result: true });
        if (accepted <= 1) return;
        if (await VersionOfEmptyAsync(cancellationToken) is { } last) await stored.TryWriteAsync(Unusable, last, cancellationToken);
        throw Unsupported(
            $"accepted {accepted} concurrent writes to one version, so it does not check the condition (If-Match) atomically");
    }

    private async Task<bool> TouchAsync(string version, CancellationToken cancellationToken) =>
        await stored.TryWriteAsync(_empty.ToBytes(nonce: RecentWrites.NewId()), version, cancellationToken) is not null;

    /// <summary>Returns null if the object is no longer an empty fence, which the probe must not overwrite.</summary>
    private async Task<string?> VersionOfEmptyAsync(CancellationToken cancellationToken) =>
        await stored.ReadAsync(cancellationToken) is { } found
        && ObjectManifest.TryRead(found.Content, out ObjectManifest? manifest, out _)
        && manifest!.Status == _empty.Status
            ? found.Version
            : null;

    private NotSupportedException Unsupported(string fault) =>
        new($"'{stored.Name}' cannot have a fence: its store {fault}. Use another store.");
}
