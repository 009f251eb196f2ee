using System.Diagnostics.CodeAnalysis;
using Google.Protobuf.Collections;
using Tenure.Node;
using Tenure.Node.Members;
using Tenure.Raft;
using Tenure.Server.Grpc;
using Tenure.Wire.Etcd;
using Proto = Tenure.Wire.Protos;

namespace Tenure.Server.Services;

/// <summary>Lists and changes the members of the cluster.</summary>
internal sealed class ClusterService(IClusterNode node, ResponseHeaders headers)
{
    /// <summary>The smallest id for a new member. All such ids have sixteen digits, so lists of them are aligned.</summary>
    private const long MinId = 1L << 60;

    public async ValueTask<GrpcReply<Proto.MemberListResponse>> MemberListAsync(
        Proto.MemberListRequest request, CancellationToken cancellationToken)
    {
        // Changes of the members are in the same log as the keys. So after the read, this member has applied them, too.
        if (request.Linearizable) await node.ReadAsync(cancellationToken);
        return new Proto.MemberListResponse
        {
            Header = headers.WithoutRevision(),
            Members = { node.Members.Select(ToMessage) },
        };
    }

    public async ValueTask<GrpcReply<Proto.MemberAddResponse>> MemberAddAsync(
        Proto.MemberAddRequest request, CancellationToken cancellationToken)
    {
        if (!TryReadUrls(request.PeerURLs, out byte[]? context)) return EtcdErrors.MemberBadUrls;

        // Never use an id again. Otherwise a member that has lost its data could pass for the old one.
        var id = new NodeId((ulong)Random.Shared.NextInt64(MinId, long.MaxValue));
        IReadOnlyList<Member> members = await ChangeAsync(
            request.IsLearner ? new AddLearner(id, context) : new AddVoter(id, context), cancellationToken);
        return new Proto.MemberAddResponse
        {
            Header = headers.WithoutRevision(),
            Member = ToMessage(members.Single(member => member.Id == id)),
            Members = { members.Select(ToMessage) },
        };
    }

    public async ValueTask<GrpcReply<Proto.MemberRemoveResponse>> MemberRemoveAsync(
        Proto.MemberRemoveRequest request, CancellationToken cancellationToken) => new Proto.MemberRemoveResponse
        {
            Members = { (await ChangeAsync(new RemoveMember(new NodeId(request.ID)), cancellationToken)).Select(ToMessage) },
            Header = headers.WithoutRevision(),
        };

    public async ValueTask<GrpcReply<Proto.MemberUpdateResponse>> MemberUpdateAsync(
        Proto.MemberUpdateRequest request, CancellationToken cancellationToken)
    {
        if (!TryReadUrls(request.PeerURLs, out byte[]? context)) return EtcdErrors.MemberBadUrls;

        var change = new UpdateMember(new NodeId(request.ID), context);
        return new Proto.MemberUpdateResponse
        {
            Members = { (await ChangeAsync(change, cancellationToken)).Select(ToMessage) },
            Header = headers.WithoutRevision(),
        };
    }

    public async ValueTask<GrpcReply<Proto.MemberPromoteResponse>> MemberPromoteAsync(
        Proto.MemberPromoteRequest request, CancellationToken cancellationToken) => new Proto.MemberPromoteResponse
        {
            Members = { (await ChangeAsync(new PromoteLearner(new NodeId(request.ID)), cancellationToken)).Select(ToMessage) },
            Header = headers.WithoutRevision(),
        };

    private ValueTask<IReadOnlyList<Member>> ChangeAsync(ConfigurationChange change, CancellationToken cancellationToken) =>
        node.ChangeMembersAsync(new MemberChange(change), cancellationToken);

    /// <summary>Reads the URLs. There must be at least one, each with a host, a port and nothing after them.</summary>
    private static bool TryReadUrls(RepeatedField<string> urls, [NotNullWhen(true)] out byte[]? context)
    {
        bool isGood = urls.Count > 0 && urls.All(text =>
            Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
            && url is { Scheme: "http" or "https", PathAndQuery: "/", Host.Length: > 0 }
            && text.EndsWith($":{url.Port}", StringComparison.Ordinal));
        context = isGood ? MemberContext.Write([.. urls.Order(StringComparer.Ordinal)]) : null;
        return isGood;
    }

    private static Proto.Member ToMessage(Member member) => new()
    {
        ID = member.Id.Value,
        Name = member.Name,
        PeerURLs = { member.PeerUrls },
        ClientURLs = { member.ClientUrls },
        IsLearner = member.IsLearner,
    };
}
