using Tenure.ZooKeeper.Client;

namespace Tenure.ZooKeeper;

/// <summary>The znode of an election: creates it, and checks whether others can remove the leader from it.</summary>
/// <param name="paths">The paths of the election.</param>
/// <param name="access">Who may change the znode.</param>
internal sealed class ElectionZnode(ElectionPaths paths, ZooKeeperAccess access)
{
    /// <summary>All permissions except read.</summary>
    private const int Harmful = 0b11110;

    /// <summary>The election's znode is a container, so ZooKeeper deletes it when it is no longer used.</summary>
    public Task CreateAsync(ZooKeeperSession session, CancellationToken cancellationToken) =>
        CreateAsync(session, ZooKeeperRequest.CreateContainer(paths.Election, access), cancellationToken);

    /// <summary>
    /// Creates a znode and its parents, from the deepest one up, so that the client needs no permission above the
    /// first znode that exists. The parents are open to everybody, because other elections are there, too.
    /// </summary>
    public static async Task CreateAsync(
        ZooKeeperSession session, ZooKeeperRequest create, CancellationToken cancellationToken)
    {
        Stack<ZooKeeperRequest> missing = new([create]);
        while (missing.TryPeek(out ZooKeeperRequest? next))
        {
            try
            {
                await session.CallAsync(next, cancellationToken, ZooKeeperCode.NodeExists);
                missing.Pop();
            }
            catch (ZooKeeperException exception) when (exception.Code == ZooKeeperCode.NoNode)
            {
                missing.Push(ZooKeeperRequest.CreatePersistent(ElectionPaths.Parent(next.Path)));
            }
        }
    }

    /// <summary>
    /// Whether everybody can remove the leader, although the options forbid it. This happens when somebody with other
    /// options created the znode.
    /// </summary>
    public async Task<bool> IsOpenAgainstSettingAsync(ZooKeeperSession session, CancellationToken cancellationToken)
    {
        if (access == ZooKeeperAccess.Anyone) return false;
        ZooKeeperResponse response =
            await session.CallAsync(ZooKeeperRequest.GetAcl(paths.Election), cancellationToken, ZooKeeperCode.NoNode);
        if (!response.IsOk) return false;
        for (int left = response.Body.Int(); left > 0; left--)
        {
            int permissions = response.Body.Int();
            string scheme = response.Body.Text();
            response.Body.Text(); // The id. In the scheme "world" there is only one: anyone.
            if (scheme == "world" && (permissions & Harmful) != 0) return true;
        }

        return false;
    }
}
