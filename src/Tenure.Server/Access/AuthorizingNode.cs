using Tenure.Node;
using Tenure.Node.Leases;
using Tenure.Node.Watches;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Server.Access;

/// <summary>
/// The node as the present caller may use it. The services have no other node, so none of them can forget to request
/// a permission. The server itself uses the real one.
/// </summary>
/// <remarks>
/// This member's own rules may be old. So a call begins with a proposal or one of the reads, and uses
/// <see cref="Root"/> only after that, or if <see cref="IsRootRecent"/>.
/// </remarks>
internal sealed class AuthorizingNode(IClusterNode node) : IClusterNode
{
    public StoreRoot Root => For(node.Root);

    /// <summary>No rules apply to the server itself, so their age does not matter to it.</summary>
    public bool IsRootRecent => node.IsRootRecent || CallIdentity.CallerBy(node.Root.Access) == Caller.Server;

    public Revision WokenThrough => node.WokenThrough;

    public NodeStatus Status => node.Status;

    public IReadOnlyList<Member> Members => node.Members;

    public async ValueTask<CommandResult> ProposeAsync(Command command, CancellationToken cancellationToken)
    {
        if (!node.Root.Access.IsEnabled)
        {
            CommandResult result = await node.ProposeAsync(new CallerCommand(Caller.Anonymous, command), cancellationToken);
            // Other members may have known before this one that users are enabled.
            if (result is not CommandFailure { Error: StoreError.CallerNeeded or StoreError.UserEmpty }) return result;
        }

        // What is refused costs no entry of the log.
        StoreRoot root = Root;
        if (root.Refuse(command) is not null) root = await ReadAsync(cancellationToken);
        if (root.Refuse(command) is { } refusal) return new CommandFailure(root.Revision, refusal);
        return await node.ProposeAsync(new CallerCommand(CallIdentity.CallerBy(root.Access), command), cancellationToken);
    }

    public async ValueTask<StoreRoot> ReadAsync(CancellationToken cancellationToken) => For(await node.ReadAsync(cancellationToken));

    public async ValueTask<StoreRoot> ReadOrFallBackAsync(CancellationToken cancellationToken) =>
        For(await node.ReadOrFallBackAsync(cancellationToken));

    /// <summary>The leader checks the caller, because this member's own rules become current only with its whole log.</summary>
    public async ValueTask<LeaseQueryResult> QueryLeaseAsync(LeaseQuery query, CancellationToken cancellationToken)
    {
        try
        {
            AccessRules rules = node.Root.Access;
            Caller caller = rules.IsEnabled ? CallIdentity.CallerBy(rules) : Caller.Anonymous;
            LeaseQueryResult result = await node.QueryLeaseAsync(query with { Caller = caller }, cancellationToken);

            // The leader has confirmed that the password in these rules still counts.
            if (rules.IsEnabled) CallIdentity.AcceptBy(rules);
            return result;
        }
        catch (NodeException exception) when (exception.Failure == NodeFailure.PermissionDenied)
        {
            // This member may have failed to recognize the caller by its old rules.
            if (query.RefusalBy(await ReadAsync(cancellationToken)) is { } refusal) throw new AccessException(refusal);
            return await node.QueryLeaseAsync(query, cancellationToken);
        }
    }

    /// <summary>Only the leader moves the leadership, so the rules that it confirms are the current ones.</summary>
    public async ValueTask MoveLeaderAsync(NodeId target, CancellationToken cancellationToken)
    {
        bool leads = node.Status.Role == Role.Leader;
        DemandRoot(leads ? await ReadAsync(cancellationToken) : await ReadOrFallBackAsync(cancellationToken));
        if (!leads) throw new NodeException(NodeFailure.NotLeader);
        await node.MoveLeaderAsync(target, cancellationToken);
    }

    public async ValueTask DefragmentAsync(CancellationToken cancellationToken)
    {
        DemandRoot(await ReadOrFallBackAsync(cancellationToken));
        await node.DefragmentAsync(cancellationToken);
    }

    /// <summary>The leader checks the caller again.</summary>
    public async ValueTask<IReadOnlyList<Member>> ChangeMembersAsync(MemberChange request, CancellationToken cancellationToken)
    {
        StoreRoot root = await ReadAsync(cancellationToken);
        DemandRoot(root);
        return await node.ChangeMembersAsync(request with { Caller = CallIdentity.CallerBy(root.Access) }, cancellationToken);
    }

    /// <summary>Wakes anybody. What the watcher then reads from <see cref="Root"/> is checked.</summary>
    public IDisposable Watch(KeyRange range, IWatcher watcher, bool seesPast = false) => node.Watch(range, watcher, seesPast);

    private static StoreRoot For(StoreRoot root) => root.Access.IsEnabled ? root.For(CallIdentity.AcceptBy(root.Access)) : root;

    private static void DemandRoot(StoreRoot root)
    {
        if (root.Rights.RefuseAdministration() is { } refusal) throw new AccessException(refusal);
    }
}
