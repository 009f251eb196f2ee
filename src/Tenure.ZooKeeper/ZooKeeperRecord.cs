using Tenure.Records;
using Tenure.ZooKeeper.Client;

namespace Tenure.ZooKeeper;

/// <summary>
/// A record in one znode. Its version is the znode's mzxid. ZooKeeper cannot make a write depend on that, only on a
/// counter that restarts after a deletion. So the znode has one child with a random name, and a write also requires
/// that this child still exists.
/// </summary>
internal sealed class ZooKeeperRecord(
    SessionPool pool, string path, ZooKeeperAccess access, ElectionRuntime runtime) : IListableRecord
{
    private const string IdPrefix = "tenure-id-";

    public string Name => $"the znode {path}";

    /// <summary>
    /// A transaction that changes nothing comes first, because it needs a quorum. A sync does not: a leader that has
    /// been replaced still responds to it.
    /// </summary>
    public async Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
    {
        ZooKeeperSession session = pool.Reader;
        await session.CallAsync(
            ZooKeeperMulti.Of(path, ZooKeeperRequest.Check(path)), cancellationToken, ZooKeeperCode.NoNode);
        ZooKeeperResponse found = await session.CallAsync(
            ZooKeeperRequest.GetData(path, watches: false), cancellationToken, ZooKeeperCode.NoNode);
        return found.IsOk ? new VersionedContent(found.Body.Buffer(), VersionOf(found)!) : null;
    }

    public async Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
    {
        if (RecordVersion.Parse(expected) is not { } mzxid) return null;
        ZooKeeperSession session = pool.Reader;
        byte[] data = content.ToArray();
        return expected is null
            ? await CreateAsync(session, data, cancellationToken)
            : await ReplaceAsync(session, data, mzxid, cancellationToken);
    }

    public async Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
    {
        ZooKeeperSession session = pool.Reader;
        ZooKeeperResponse found = await session.CallAsync(
            ZooKeeperRequest.Exists(path, watches: true), cancellationToken, ZooKeeperCode.NoNode);
        if ((found.IsOk ? ZnodeStat.Read(found.Body).Mzxid : 0) == RecordVersion.Parse(version))
            await session.KeepAliveUntilAsync(found.Changed, cancellationToken);
    }

    public async Task<IReadOnlyList<string?>> ListElectionsAsync(CancellationToken cancellationToken)
    {
        ZooKeeperSession session = pool.Reader;
        string all = ElectionPaths.Parent(ElectionPaths.Parent(path));
        await session.CallAsync(ZooKeeperRequest.Sync, cancellationToken);
        ZooKeeperResponse found = await session.CallAsync(
            ZooKeeperRequest.GetChildren(all, watches: false), cancellationToken, ZooKeeperCode.NoNode);
        return found.IsOk ? [.. found.Body.Texts().Select(name => Uri.UnescapeDataString(name))] : [];
    }

    /// <summary>The data is set in a step of its own, because only that step returns the version.</summary>
    private async Task<string?> CreateAsync(ZooKeeperSession session, byte[] data, CancellationToken cancellationToken)
    {
        ZooKeeperRequest create = ZooKeeperMulti.Of(
            path,
            ZooKeeperRequest.CreatePersistent(path, access),
            ZooKeeperRequest.CreatePersistent($"{path}/{IdPrefix}{runtime.NewGuid():n}", access),
            ZooKeeperRequest.SetData(path, data, version: 0));
        ZooKeeperRequest folder = ZooKeeperRequest.CreatePersistent(ElectionPaths.Parent(path), access);
        await ElectionZnode.CreateAsync(session, folder, cancellationToken);
        return VersionOf(await session.CallAsync(create, cancellationToken, ZooKeeperCode.NodeExists));
    }

    private async Task<string?> ReplaceAsync(
        ZooKeeperSession session, byte[] data, long mzxid, CancellationToken cancellationToken)
    {
        // The caller may have its version from a server that is ahead of this one.
        await session.CallAsync(ZooKeeperRequest.Sync, cancellationToken);
        ZooKeeperResponse found = await session.CallAsync(
            ZooKeeperRequest.GetChildrenAndStat(path), cancellationToken, ZooKeeperCode.NoNode);
        if (!found.IsOk) return null;
        IReadOnlyList<string> children = found.Body.Texts();
        ZnodeStat stat = ZnodeStat.Read(found.Body);
        if (stat.Mzxid != mzxid) return null;

        string id = children.FirstOrDefault(child => child.StartsWith(IdPrefix, StringComparison.Ordinal))
            ?? throw RecordEnvelope.NotARecord(Name);
        ZooKeeperRequest replace = ZooKeeperMulti.Of(
            path, ZooKeeperRequest.Check($"{path}/{id}"), ZooKeeperRequest.SetData(path, data, stat.Version));
        try
        {
            return VersionOf(await session.CallAsync(replace, cancellationToken, ZooKeeperCode.BadVersion));
        }
        catch (ZooKeeperException exception) when (exception.Code == ZooKeeperCode.NoNode)
        {
            return null;
        }
    }

    private static string? VersionOf(ZooKeeperResponse response) =>
        response.IsOk ? RecordVersion.Of(ZnodeStat.Read(response.Body).Mzxid) : null;
}
