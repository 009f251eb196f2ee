using Tenure.Node;
using Tenure.Node.Log;
using Tenure.Node.Members;
using Tenure.Node.Peers;

namespace Tenure.Cli.Serve;

/// <summary>
/// Finds out which member of which cluster a node is. A member that has run before reads this from its directory. A
/// member of a new cluster calculates it, and a member that joins queries the running members.
/// </summary>
internal static class ClusterEntry
{
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PauseBetweenRounds = TimeSpan.FromMilliseconds(250);

    /// <exception cref="CommandFailedException">The node cannot be the member in the flags. The message names the
    /// rule.</exception>
    public static async Task<NodeOptions> FindAsync(ServeSettings settings, PeerStreams streams, CancellationToken cancellationToken)
    {
        LogIdentity? known = ClusterNode.IdentityIn(settings.DataDirectory);
        if (known is { } identity) return await ReturnAsync(settings, streams, identity, cancellationToken);
        if (settings.IsJoining) return await JoinAsync(settings, streams, cancellationToken);

        NodeOptions options = settings.ToNodeOptions();
        await CheckBothAsync(
            OtherCluster.RefuseIfReplacedAsync(settings, options.ClusterId, settings.Peers(), streams, cancellationToken),
            RefuseWhoHasRunBeforeAsync(settings, settings.Peers(), streams, options, cancellationToken));
        return options;
    }

    /// <summary>A member that was restored a second time has lost its data, like one with an empty directory.</summary>
    private static async Task<NodeOptions> ReturnAsync(
        ServeSettings settings, PeerStreams streams, LogIdentity identity, CancellationToken cancellationToken)
    {
        NodeOptions options = KnownMember.Find(settings, identity);
        if (!DirectoryMarks.Has(settings.DataDirectory, DirectoryMarks.Restored)) return options;

        // A member that was restored alone knows the old cluster only from its flags.
        IReadOnlyList<IReadOnlyList<string>> peers =
            OtherCluster.PeersIn(ClusterNode.MembersIn(settings.DataDirectory)?.Members ?? [], options);
        if (peers.Count == 0) peers = settings.Peers();
        await CheckBothAsync(
            OtherCluster.RefuseIfRunningAsync(settings, options.ClusterId, peers, streams, cancellationToken),
            RefuseWhoHasRunBeforeAsync(settings, peers, streams, options, cancellationToken));
        File.Delete(Path.Combine(settings.DataDirectory, DirectoryMarks.Restored));
        return options;
    }

    /// <summary>
    /// Waits for both checks, and prefers the first one's failure, which has the right advice. <c>WhenAll</c> would throw
    /// whichever failure came sooner.
    /// </summary>
    private static async Task CheckBothAsync(Task first, Task second)
    {
        await second.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
        await second;
    }

    private static async Task<NodeOptions> JoinAsync(ServeSettings settings, PeerStreams streams, CancellationToken cancellationToken)
    {
        if (settings.Peers().Count == 0)
            throw new UsageException("--initial-cluster-state 'existing': --initial-cluster must also name a running member");

        (ulong cluster, MemberTable members) = await QueryUntilResponseAsync(settings, streams, cancellationToken);
        HashSet<string> own = new(settings.AdvertisePeerUrls.Select(url => $"{url}"), StringComparer.OrdinalIgnoreCase);
        Member self = members.Members.FirstOrDefault(member => own.SetEquals(member.PeerUrls))
            ?? throw NotAdded(string.Join(",", own), members, settings);
        if (self.HasRun) throw Forgotten(self, settings);
        return settings.ToNodeOptions(new LogIdentity(cluster, self.Id));
    }

    /// <summary>
    /// Refuses a member that has lost its data. An empty directory may mean that the data was lost. If the cluster has
    /// seen this member before, it must not return, because it could break its earlier promises. If no member responds,
    /// the cluster counts as new.
    /// </summary>
    private static async Task RefuseWhoHasRunBeforeAsync(
        ServeSettings settings,
        IReadOnlyList<IReadOnlyList<string>> peers,
        PeerStreams streams,
        NodeOptions options,
        CancellationToken cancellationToken)
    {
        foreach ((ulong cluster, MemberTable members) in await QueryAsync(peers, streams, cancellationToken))
        {
            if (cluster != options.ClusterId) continue;
            if (members.Members.FirstOrDefault(member => member.Id == options.Id) is { } self && self.HasRun)
                throw Forgotten(self, settings);
            if (members.Removed.Contains(options.Id))
                throw new UsageException($"member {options.Id} was removed from the cluster: "
                    + $"add it again with '{settings.AddCommand}', and join with --initial-cluster-state existing");
        }
    }

    private static async Task<(ulong Cluster, MemberTable Members)> QueryUntilResponseAsync(
        ServeSettings settings, PeerStreams streams, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(JoinTimeout, TimeProvider.System);
        var failures = new JoinFailures(TimeProvider.System);
        while (!timeout.IsCancellationRequested)
        {
            // The member that has applied most knows best. The number of known ids only grows.
            if (await QueryAsync(settings.Peers(), streams, cancellationToken, failures) is [_, ..] responses)
                return responses.MaxBy(response => response.Members.Members.Count + response.Members.Removed.Count);
            await Task.Delay(PauseBetweenRounds, TimeProvider.System, cancellationToken);
        }

        throw new CommandFailedException(
            $"no member of the cluster responds at {string.Join(", ", settings.Peers().SelectMany(urls => urls))}, so "
            + $"this member cannot join ({failures})");
    }

    private static async Task<(ulong Cluster, MemberTable Members)[]> QueryAsync(
        IReadOnlyList<IReadOnlyList<string>> peers, PeerStreams streams, CancellationToken cancellationToken, JoinFailures? failures = null)
    {
        (ulong, MemberTable)?[] responses = await Task.WhenAll(
            peers.SelectMany(urls => urls).Select(url =>
                Discovery.QueryAsync(new Uri(url), streams, TimeProvider.System, cancellationToken, reason => failures?.Add(url, reason))));
        return [.. responses.OfType<(ulong, MemberTable)>()];
    }

    /// <summary>If this member was added with a mistyped URL, adding it again would make one too many.</summary>
    private static UsageException NotAdded(string urls, MemberTable members, ServeSettings settings) => new(
        members.Members.FirstOrDefault(member => !member.HasRun && (member.Name.Length == 0 || member.Name == settings.Name)) is { } awaited
            ? $"the cluster has no member at {urls}, but waits for one at {string.Join(",", awaited.PeerUrls)}: "
                + "if that is this member, correct its URL with "
                + $"'tenure member update {awaited.Id} --peer-urls {urls}'; otherwise add it first with '{settings.AddCommand}'"
            : $"the cluster has no member at {urls}: add it first with '{settings.AddCommand}'");

    private static UsageException Forgotten(Member self, ServeSettings settings) => new(
        $"member {self.Id} has run before, but '{settings.DataDirectory}' does not contain its data; "
        + "without the data it could break its earlier "
        + $"promises, so remove it with 'tenure member remove {self.Id}' and add it again");
}
