using Tenure.Etcd;
using Tenure.Node;
using Tenure.Wire.Protos;
using Member = Tenure.Wire.Protos.Member;

namespace Tenure.Cli.Clients;

/// <summary>The response from one URL, or the reason why there is none.</summary>
internal sealed record MemberResponse(string Url, StatusResponse? Status, TimeSpan Latency, string? Problem)
{
    /// <summary>The failure of the call, if it failed.</summary>
    public EtcdException? Error { get; init; }

    /// <summary>What the member reports to be wrong with it, beginning with the cause.</summary>
    public IEnumerable<ConditionText> Conditions => ConditionText.In(Status?.Errors ?? []);

    /// <summary>Why the member acknowledges no entries; null if it does.</summary>
    public ConditionText? Fault => Conditions.FirstOrDefault(text => MemberCondition.Unwritable.HasFlag(text.Condition));

    /// <summary>The <see cref="Fault"/>, or that the member leads and commits nothing.</summary>
    public ConditionText? WriteProblem =>
        Fault ?? Conditions.FirstOrDefault(text => text.Condition is MemberCondition.NoCommit or MemberCondition.CannotForward);

    /// <summary>The error of a command whose URLs all failed, with the reason for each.</summary>
    public static CommandFailedException NoneResponds(IEnumerable<MemberResponse> responses) =>
        new($"no member responds: {string.Join("; ", responses.Select(each => $"{each.Url}: {each.Problem}"))}");

    /// <summary>Returns this response, but only if it comes from a member of the cluster.</summary>
    public MemberResponse Within(MemberListResponse cluster) =>
        Status is null || cluster.Members.Count == 0 ? this
        : Status.Header.ClusterId != cluster.Header.ClusterId
            ? this with { Status = null, Problem = "a member of another cluster responds at this URL" }
        : cluster.Members.All(member => member.ID != Status.Header.MemberId)
            ? this with { Status = null, Problem = "the server at this URL is not a member of the cluster" }
        : this;
}

/// <summary>One member, with its own response if it gave one.</summary>
/// <param name="IsVoter">Whether the member has a vote.</param>
internal sealed record MemberView(ulong Id, string Name, MemberResponse Response, bool IsVoter = false)
{
    public IReadOnlyList<string> PeerUrls { get; init; } = [];

    public bool IsReachable => Response.Status is not null;

    /// <summary>Whether the member has ever joined the cluster. Only then does it have a URL for clients.</summary>
    public bool HasJoined => Response.Url.Length > 0;

    public bool IsLeader => Id != 0 && Response.Status?.Leader == Id;

    /// <summary>The member's name; its id if it has not started yet and has no name.</summary>
    public string Title => Name.Length > 0 ? Name : $"{Id:x}";
}

/// <summary>The members as this command sees them.</summary>
internal sealed record ClusterView(IReadOnlyList<MemberView> Members)
{
    /// <summary>
    /// The member that says that it leads in the highest term. Another member may not have noticed yet that it no
    /// longer leads.
    /// </summary>
    public MemberView? Leader => Members.Where(member => member.IsLeader).MaxBy(member => member.Response.Status!.RaftTerm);

    /// <summary>
    /// An error text if so few members respond that none of them can lead, and those that respond know no leader;
    /// otherwise null.
    /// </summary>
    public string? LostQuorum
    {
        get
        {
            MemberView[] voters = [.. Members.Where(member => member.IsVoter)];
            MemberView[] responding = [.. voters.Where(member => member.IsReachable)];
            return responding.Length > 0 && 2 * responding.Length <= voters.Length
                && responding.All(member => member.Response.Status!.Leader == 0)
                ? $"no quorum: {responding.Length} of {voters.Length} members respond"
                : null;
        }
    }

    /// <param name="cluster">The cluster's members; empty if no member could list them.</param>
    /// <param name="all">The response from each URL.</param>
    public static ClusterView Of(MemberListResponse cluster, IEnumerable<MemberResponse> all)
    {
        IReadOnlyList<Member> members = cluster.Members;
        MemberResponse[] responses = [.. all.Select(response => response.Within(cluster))];
        ILookup<ulong, MemberResponse> byMember = responses
            .Where(response => response.Status is not null)
            .ToLookup(response => response.Status!.Header.MemberId);
        var known = members.Select(member =>
            new MemberView(member.ID, member.Name, Best(member, byMember, responses), !member.IsLearner) { PeerUrls = member.PeerURLs });

        // If no member could list the members, we show the URLs that were queried.
        var unlisted = responses
            .Where(response => members.All(member => !IsAbout(response, member)))
            .Select(response => new MemberView(response.Status?.Header.MemberId ?? 0, "", response));
        return new ClusterView([.. known, .. unlisted]);
    }

    /// <summary>
    /// Returns the advertised URLs of the members that did not respond at the operator's URLs. Those come first,
    /// because a member may have another URL here, and another server may be listening at the advertised one.
    /// </summary>
    public static IEnumerable<string> OtherUrls(MemberListResponse cluster, IReadOnlyList<MemberResponse> named) =>
        cluster.Members
            .Where(member => named.All(response => response.Status?.Header.MemberId != member.ID))
            .SelectMany(member => member.ClientURLs)
            .Except(named.Select(response => response.Url));

    /// <summary>Finds a member by its name or id.</summary>
    public MemberView? Find(string nameOrId) =>
        Members.FirstOrDefault(member => member.Name == nameOrId)
        ?? Members.FirstOrDefault(member => string.Equals($"{member.Id:x}", nameOrId.TrimStart('0'), StringComparison.OrdinalIgnoreCase));

    private static MemberResponse Best(Member member, ILookup<ulong, MemberResponse> byMember, IReadOnlyList<MemberResponse> responses) =>
        byMember[member.ID].MinBy(response => response.Latency)
        ?? responses.FirstOrDefault(response => member.ClientURLs.Contains(response.Url))
        ?? new MemberResponse("", Status: null, TimeSpan.Zero, "it has not published its client URLs");

    private static bool IsAbout(MemberResponse response, Member member) =>
        response.Status?.Header.MemberId == member.ID || (response.Status is null && member.ClientURLs.Contains(response.Url));
}
