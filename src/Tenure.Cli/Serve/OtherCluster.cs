using Tenure.Node;
using Tenure.Node.Members;
using Tenure.Node.Peers;

namespace Tenure.Cli.Serve;

/// <summary>
/// Finds another cluster at the addresses of this member's peers, which a restore or a forced start may cause.
/// </summary>
internal static class OtherCluster
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Refuses a restored member if so many of its peers belong to another cluster that the rest is no majority. A
    /// single old member that still runs does not keep the restored ones from starting.
    /// </summary>
    /// <param name="peers">The peer URLs of each other member.</param>
    /// <exception cref="CommandFailedException">The other cluster runs.</exception>
    public static async Task RefuseIfRunningAsync(
        ServeSettings settings,
        ulong cluster,
        IReadOnlyList<IReadOnlyList<string>> peers,
        PeerStreams streams,
        CancellationToken cancellationToken)
    {
        string[] foreign = await FindAsync(peers, (id, _) => id != cluster, streams, cancellationToken);
        if (2 * foreign.Length < peers.Count + 1) return;
        throw new UsageException(
            $"'{settings.DataDirectory}' was restored from a backup, but another cluster runs at "
            + $"{string.Join(", ", foreign)}. To restore the cluster, stop all "
            + "its old members, and restore each from the same file with the same --initial-cluster and token. "
            + "To replace only this member, "
            + $"empty the directory, remove it with 'tenure member remove {settings.Name}' and add it again");
    }

    /// <summary>
    /// Repeats that check until the restored cluster has a majority, because the old members may respond only later.
    /// </summary>
    /// <exception cref="CommandFailedException">The other cluster runs.</exception>
    public static async Task WatchAsync(ClusterNode node, NodeOptions options, ServeSettings settings, CancellationToken cancellationToken)
    {
        try
        {
            // Only in a restored cluster has no member run, not even this one.
            while (!node.Published.IsCompleted && node.Members.Count > 1 && !node.Members.Any(member => member.HasRun))
            {
                await RefuseIfRunningAsync(
                    settings, options.ClusterId, PeersIn(node.Members, options), options.PeerStreams, cancellationToken);
                await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The caller stops the member.
        }
    }

    /// <summary>
    /// Finds out whether a member that was instructed to stop belongs to a cluster that a forced start has replaced.
    /// </summary>
    /// <exception cref="CommandFailedException">It does.</exception>
    public static async Task RefuseIfReplacedAsync(
        ServeSettings settings,
        ulong cluster,
        IReadOnlyList<IReadOnlyList<string>> peers,
        PeerStreams streams,
        CancellationToken cancellationToken)
    {
        if (await FindAsync(peers, (_, members) => members.Replaces(cluster), streams, cancellationToken) is not [var url, ..]) return;
        throw new UsageException(
            $"member {settings.Name} stops, because the member at {url} belongs to a cluster that has replaced this "
            + "one with --force-new-cluster. To join it, "
            + $"move the files in '{settings.DataDirectory}' away, and add this member with '{settings.AddCommand}'; "
            + "then start it with the flags that this prints, including --initial-cluster-state existing");
    }

    /// <summary>The peer URLs of each member except the one in the options.</summary>
    public static IReadOnlyList<IReadOnlyList<string>> PeersIn(IEnumerable<Member> members, NodeOptions self) =>
        [.. members.Where(member => member.Id != self.Id).Select(member => member.PeerUrls)];

    /// <summary>Returns one URL of each peer whose response matches.</summary>
    private static async Task<string[]> FindAsync(
        IEnumerable<IReadOnlyList<string>> peers,
        Func<ulong, MemberTable, bool> matches,
        PeerStreams streams,
        CancellationToken cancellationToken)
    {
        return [.. (await Task.WhenAll(peers.Select(FirstMatchAsync))).OfType<string>()];

        async Task<string?> FirstMatchAsync(IReadOnlyList<string> urls)
        {
            foreach (string url in urls)
            {
                if (await Discovery.QueryAsync(new Uri(url), streams, TimeProvider.System, cancellationToken) is var (cluster, members)
                    && matches(cluster, members)) return url;
            }

            return null;
        }
    }
}
