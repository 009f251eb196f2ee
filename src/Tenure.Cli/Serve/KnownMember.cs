using Tenure.Cli.Output;
using Tenure.Node;
using Tenure.Node.Log;
using Tenure.Node.Members;

namespace Tenure.Cli.Serve;

/// <summary>
/// A member that has run before. Its directory records which member it is, and the cluster reports who the other members
/// are. As in etcd, the flags for the first start no longer count.
/// </summary>
internal static class KnownMember
{
    /// <exception cref="CommandFailedException">The flags name another member or cluster than the directory. Clients
    /// would find the wrong keys here.</exception>
    public static NodeOptions Find(ServeSettings settings, LogIdentity identity)
    {
        MemberTable? table = ClusterNode.MembersIn(settings.DataDirectory);
        Member[] members = [.. table?.Members ?? []];
        Member? self = members.FirstOrDefault(member => member.Id == identity.Member);
        CheckName(settings, self, members);
        // A restore and a forced start are typed by hand, often without the token that the service has.
        if (table is { IsRecovered: false } && !settings.IsJoining && settings.GivenToken is { } token
            && MemberIdentity.IsOtherToken(token, identity.ClusterId, [.. members.Select(member => member.Id), .. table.Removed]))
            throw Wrong(settings, $"a cluster with another --initial-cluster-token than '{token}'");

        string[]? given = settings.GivenPeerUrls?.Select(url => $"{url}").ToArray();
        return settings.ToNodeOptions(identity, given ?? self?.PeerUrls ?? [.. settings.AdvertisePeerUrls.Select(url => $"{url}")]);
    }

    /// <summary>
    /// As soon as a quorum responds, warns of members that are in the flags but not in the cluster, or the other way
    /// round.
    /// </summary>
    public static async Task WarnOfOthersAsync(ClusterNode node, IReadOnlyList<InitialMember> named, CancellationToken cancellationToken)
    {
        if (!await IsCaughtUpAsync(node, cancellationToken)) return;
        (string Name, string Urls)[] typed = [.. named.Select(member => (member.Name, Text(member.PeerUrls.Select(url => $"{url}"))))];
        (string Name, string Urls)[] there = [.. node.Members.Select(member => (member.Name, Text(member.PeerUrls)))];
        string[] differences = [
            .. typed.ExceptBy(there.Select(Urls), Urls, StringComparer.OrdinalIgnoreCase)
                .Select(member => $"{member.Name}={member.Urls} is missing"),
            .. there.ExceptBy(typed.Select(Urls), Urls, StringComparer.OrdinalIgnoreCase)
                .Select(member => $"{member.Name}={member.Urls} is new")];
        if (differences.Length > 0)
            Warning.Say("--initial-cluster applies only at the first start, and the cluster's members have changed "
                + $"since then: {string.Join(", ", differences)}");
    }

    /// <exception cref="CommandFailedException">The flags name another member than the directory.</exception>
    public static void CheckName(ServeSettings settings, Member? self, IEnumerable<Member> members)
    {
        if (self is not { Name.Length: > 0 } || self.Name == settings.Name) return;
        if (members.Any(member => member.Name == settings.Name)) throw Wrong(settings, $"member '{self.Name}', not to '{settings.Name}'");
        Warning.Say($"'{settings.DataDirectory}' belongs to member '{self.Name}', which now gets the name '{settings.Name}'");
    }

    /// <summary>Returns false if the node stops first.</summary>
    private static async Task<bool> IsCaughtUpAsync(ClusterNode node, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await node.ReadAsync(cancellationToken);
                return true;
            }
            catch (NodeException exception) when (exception.Failure != NodeFailure.Stopped)
            {
                // There was no quorum in time. The next attempt waits again.
            }
            catch (Exception exception) when (exception is NodeException or OperationCanceledException)
            {
                return false;
            }
        }

        return false;
    }

    private static string Text(IEnumerable<string> peerUrls) => string.Join(",", peerUrls.Order(StringComparer.Ordinal));

    private static string Urls((string Name, string Urls) member) => member.Urls;

    private static UsageException Wrong(ServeSettings settings, string owner) => new(
        $"'{settings.DataDirectory}' belongs to {owner}; set --data-dir to this member's own directory");
}
