using Tenure.Node.Leases;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;
using InvariantException = Tenure.Protocols.InvariantException;

namespace Tenure.Node.Loop;

/// <summary>
/// Handles changes of the membership, from clients of this member and from other members for their clients. The leader
/// checks the caller's rights and etcd's rules, and begins the change. The requesting member sees in its own applied
/// configuration when the change is complete, and repeats its request until then.
/// </summary>
internal sealed class MembershipHandler(Grantor grantor, AppliedState applied, Outbox outbox)
{
    /// <summary>
    /// The maximum number of pending requests. A further one is refused, and the client is notified that there are too many requests.
    /// </summary>
    private const int Capacity = 256;

    private readonly SortedDictionary<ulong, ClientMemberChange> _open = [];

    /// <summary>
    /// The changes that this leader has begun, with their entries. So a repeated request does not begin a second
    /// change.
    /// </summary>
    private readonly Dictionary<(NodeId Requester, ulong Number), LogIndex> _begun = [];

    public bool HasOpen => _open.Count > 0;

    public void Add(ClientMemberChange request)
    {
        if (_open.Count >= Capacity) request.Fail(NodeFailure.TooManyRequests);
        else _open.Add(request.Number, request);
    }

    /// <summary>Sends every request that no leader has begun yet to the leader, perhaps again.</summary>
    public void Route(RaftNode raft, MemberTable members, MonotonicTime now, Effects effects)
    {
        foreach (ClientMemberChange request in _open.Values.ToArray())
        {
            var question = new MembershipFrame(request.Number, request.Change, request.WasSent, request.Caller);
            if (raft.Role == Role.Leader) HandleResponse(request.Number, Judge(raft.Id, question, raft, members, now, effects));
            else if (raft.Leader != NodeId.None) outbox.Send(raft.Leader, question);
            request.WasSent |= raft.Leader != NodeId.None;
        }
    }

    /// <summary>Another member forwards its client's request. If there is no response yet, it will retry.</summary>
    public void HandleRequest(
        NodeId member, MembershipFrame question, RaftNode raft, MemberTable members, MonotonicTime now, Effects effects)
    {
        if (Judge(member, question, raft, members, now, effects) is { } verdict)
            outbox.Send(member, new MembershipResponseFrame(question.Number, verdict.Refusal, verdict.Begun));
    }

    public void HandleResponse(MembershipResponseFrame response) =>
        HandleResponse(response.Number, new Verdict(response.Refusal, response.Begun));

    /// <summary>Responds to all requests that are complete in the applied configuration.</summary>
    public void Applied(LogIndex through, MemberTable members)
    {
        foreach (ClientMemberChange request in _open.Values.ToArray())
        {
            // Another leader may have removed the entry from the log. In that case we request the change again.
            if (!(request.Begun <= through) || !IsDone(request.Change, members.Configuration)) continue;
            _open.Remove(request.Number);
            request.Succeed(members.Members);
        }
    }

    /// <summary>Forgets the changes, because a leader of another term does not know what the last one began.</summary>
    public void LeadershipChanged() => _begun.Clear();

    public void Expire(MonotonicTime now)
    {
        foreach (ClientMemberChange over in _open.Values.Where(request => request.Deadline <= now || request.IsCompleted).ToArray())
        {
            _open.Remove(over.Number);
            over.Fail(NodeFailure.TimedOut);
        }
    }

    public void FailAll(NodeFailure failure)
    {
        foreach (ClientMemberChange request in _open.Values) request.Fail(failure);
        _open.Clear();
    }

    private void HandleResponse(ulong number, Verdict? verdict)
    {
        if (verdict is not { } final || !_open.TryGetValue(number, out ClientMemberChange? request)) return;
        request.Begun = final.Begun;
        if (final.Refusal is not { } refusal) return;
        _open.Remove(number);
        request.Fail(refusal);
    }

    /// <summary>
    /// Decides about a request. Returns null if this member cannot respond now, for example because a new leader must
    /// first learn what the last one began.
    /// </summary>
    private Verdict? Judge(
        NodeId requester, MembershipFrame question, RaftNode raft, MemberTable members, MonotonicTime now, Effects effects)
    {
        (ulong number, ConfigurationChange change, _, Caller? caller) = question;
        if (_begun.TryGetValue((requester, number), out LogIndex begun)) return new Verdict(null, begun);
        if (!grantor.IsActive) return null;
        if (IsOwnWork(question, raft.Configuration, members)) return new Verdict(null, raft.LastPosition.Index);
        if ((Refusal(caller) ?? Refusal(change, raft.Configuration, members)) is { } refusal) return new Verdict(refusal, LogIndex.Zero);

        switch (raft.TryChange(change, now, effects))
        {
            case ChangeRefusal.None:
                if (_begun.Count >= Capacity) _begun.Clear();
                _begun.Add((requester, number), raft.LastPosition.Index);
                return new Verdict(null, raft.LastPosition.Index);
            case ChangeRefusal.NotLeader or ChangeRefusal.Transferring or ChangeRefusal.TermNotOpen or ChangeRefusal.ChangeUnderWay:
                return null;
            case var refused:
                return new Verdict(Failure(refused), LogIndex.Zero);
        }
    }

    /// <summary>
    /// Whether an earlier leader has already made a change that is requested again. Only this request can have added
    /// the member's id. Another request may have promoted or removed a member, but the result is the same.
    /// </summary>
    private static bool IsOwnWork(MembershipFrame question, Configuration configuration, MemberTable members) => question.Change switch
    {
        AddLearner or AddVoter => configuration.Contains(question.Change.Member),
        RemoveMember when !configuration.Contains(question.Change.Member) =>
            question.IsRepeated && members.Removed.Contains(question.Change.Member),
        _ => question.IsRepeated && IsDone(question.Change, configuration),
    };

    /// <summary>
    /// Checks the caller. These rules are current: this leader has applied an entry of its own term, and a change that it
    /// begins after it was deposed is never committed. An older member names no caller, and may have checked it by rules
    /// from before users were enabled.
    /// </summary>
    private NodeFailure? Refusal(Caller? caller)
    {
        AccessRules rules = applied.Root.Access;
        if (caller is null) return rules.IsEnabled ? NodeFailure.MembersTooOld : null;
        return AccessRights.Of(caller, rules).RefuseAdministration() is null ? null : NodeFailure.PermissionDenied;
    }

    /// <summary>Returns the reason if etcd would refuse the change, although the protocol allows it.</summary>
    private static NodeFailure? Refusal(ConfigurationChange change, Configuration configuration, MemberTable members)
    {
        switch (change)
        {
            case AddLearner or AddVoter when members.Removed.Contains(change.Member):
                return NodeFailure.MemberExists;
            case AddLearner add when IsUrlTaken(add.Context, change, configuration):
            case AddVoter voter when IsUrlTaken(voter.Context, change, configuration):
            case UpdateMember update when configuration.Contains(change.Member) && IsUrlTaken(update.Context, change, configuration):
                return NodeFailure.PeerUrlExists;
            // Only one learner at a time, because each costs the leader work and does not make the cluster safer.
            case AddLearner when configuration.Members.ToArray().Any(member => member.Suffrage == Suffrage.Learner):
                return NodeFailure.TooManyLearners;
            case RemoveMember when configuration.IsVoter(change.Member) && !IsEnoughLeft(change.Member, members):
                return NodeFailure.NotEnoughStarted;
            default:
                return null;
        }
    }

    private static bool IsUrlTaken(ReadOnlyMemory<byte> context, ConfigurationChange change, Configuration configuration)
    {
        IReadOnlyList<string> urls = MemberContext.Read(context);
        return configuration.Members.ToArray().Any(member =>
            member.Id != change.Member && MemberContext.Read(member.Context).Intersect(urls, StringComparer.OrdinalIgnoreCase).Any());
    }

    /// <summary>
    /// Whether a majority of the remaining voters has ever run. Otherwise the cluster could not decide anything.
    /// </summary>
    private static bool IsEnoughLeft(NodeId leaving, MemberTable members)
    {
        Member[] left = [.. members.Members.Where(member => !member.IsLearner && member.Id != leaving)];
        return left.Count(member => member.HasRun) > left.Length / 2;
    }

    private static bool IsDone(ConfigurationChange change, Configuration configuration) => change switch
    {
        AddLearner or AddVoter => configuration.Contains(change.Member),
        PromoteLearner => configuration.IsLastingVoter(change.Member),
        RemoveMember => configuration.IndexOf(change.Member) is var index
            && (index < 0 || configuration.Members[index].Suffrage == Suffrage.Outgoing),
        UpdateMember update => configuration.IndexOf(change.Member) is >= 0 and var index
            && configuration.Members[index].Context.Span.SequenceEqual(update.Context.Span),
        _ => throw new InvariantException($"{change.GetType().Name} is not a change of the membership."),
    };

    private static NodeFailure Failure(ChangeRefusal refusal) => refusal switch
    {
        ChangeRefusal.AlreadyMember => NodeFailure.MemberExists,
        ChangeRefusal.NoMember => NodeFailure.MemberNotFound,
        ChangeRefusal.NoLearner => NodeFailure.NotLearner,
        ChangeRefusal.LearnerLags => NodeFailure.LearnerNotReady,
        ChangeRefusal.LastVoter => NodeFailure.NotEnoughStarted,
        ChangeRefusal.TooManyMembers => NodeFailure.TooManyMembers,
        _ => throw new InvariantException($"{refusal} is not a final refusal."),
    };

    /// <param name="Refusal">The reason for a refusal; null if the change has begun.</param>
    /// <param name="Begun">The entry that begins the change.</param>
    private readonly record struct Verdict(NodeFailure? Refusal, LogIndex Begun);
}
