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
internal sealed class MembershipHandler(
    RaftNode raft, Effects effects, Grantor grantor, AppliedState applied, ApplyQueue unapplied, Outbox outbox)
{
    /// <summary>
    /// The maximum number of pending requests. A further one is refused, and the client is notified that there are too many requests.
    /// </summary>
    private const int Capacity = 256;

    private readonly SortedDictionary<ulong, ClientMemberChange> _open = [];

    /// <summary>
    /// The changes that this leader has begun, or refused after a check of the voters. So a repeated request begins
    /// neither a second change, nor one whose client has got a refusal.
    /// </summary>
    private readonly Dictionary<(NodeId Requester, ulong Number), Verdict> _decided = [];

    /// <summary>The requests that wait until this leader knows which voters are alive.</summary>
    private readonly SortedDictionary<(NodeId Requester, ulong Number), (MembershipFrame Question, LiveVoterCheck.Probe Probe)> _probed =
        [];

    private readonly LiveVoterCheck _liveVoters = new(raft, effects, outbox);

    /// <inheritdoc cref="NodeOptions.ChecksReconfiguration"/>
    public bool IsStrict { get; set; } = true;

    public bool HasOpen => _open.Count > 0;

    public void Add(ClientMemberChange request)
    {
        if (_open.Count >= Capacity) request.Fail(NodeFailure.TooManyRequests);
        else _open.Add(request.Number, request);
    }

    /// <summary>Sends every request that no leader has begun yet to the leader, perhaps again.</summary>
    public void Route(MonotonicTime now)
    {
        foreach (ClientMemberChange request in _open.Values.ToArray())
        {
            var question = new MembershipFrame(request.Number, request.Change, request.WasSent, request.Caller);
            if (raft.Role == Role.Leader) HandleRequest(raft.Id, question, now);
            else if (raft.Leader != NodeId.None) outbox.Send(raft.Leader, question);
            request.WasSent |= raft.Leader != NodeId.None;
        }
    }

    /// <summary>Decides about the request of a member's client. If there is no response yet, that member will retry.</summary>
    public void HandleRequest(NodeId member, MembershipFrame question, MonotonicTime now)
    {
        if (Judge(member, question, now) is not { } verdict) return;
        _probed.Remove((member, question.Number));
        if (member == raft.Id) HandleResponse(question.Number, verdict);
        else outbox.Send(member, new MembershipResponseFrame(question.Number, verdict.Refusal, verdict.Begun));
    }

    /// <summary>Continues with the requests that wait for the voters.</summary>
    public void Advance(MonotonicTime now)
    {
        if (_probed.Count == 0) return;
        foreach (((NodeId member, _), (MembershipFrame question, _)) in _probed.ToArray()) HandleRequest(member, question, now);
    }

    public void HandleResponse(MembershipResponseFrame response) =>
        HandleResponse(response.Number, new Verdict(response.Refusal, response.Begun));

    /// <summary>Responds to all requests that are complete in the applied configuration.</summary>
    public void Applied(LogIndex through, MemberTable members)
    {
        if (!HasOpen) return;
        foreach (ClientMemberChange request in _open.Values.ToArray())
        {
            // Another leader may have removed the entry from the log. In that case we request the change again.
            if (!(request.Begun <= through) || !IsDone(request.Change, members.Configuration)) continue;
            _open.Remove(request.Number);
            request.Succeed(members.Members);
        }
    }

    /// <summary>Forgets the changes, because a leader of another term does not know what the last one began.</summary>
    public void LeadershipChanged()
    {
        _decided.Clear();
        _probed.Clear();
    }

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

    private void HandleResponse(ulong number, Verdict final)
    {
        if (!_open.TryGetValue(number, out ClientMemberChange? request)) return;
        request.Begun = final.Begun;
        if (final.Refusal is not { } refusal) return;
        _open.Remove(number);
        request.Fail(refusal);
    }

    /// <summary>
    /// Decides about a request. Returns null if this member cannot respond now, for example because a new leader must
    /// first learn what the last one began.
    /// </summary>
    private Verdict? Judge(NodeId requester, MembershipFrame question, MonotonicTime now)
    {
        MemberTable members = applied.Members;
        (ulong number, ConfigurationChange change, _, Caller caller) = question;
        if (_decided.TryGetValue((requester, number), out Verdict decided)) return decided;
        if (!grantor.IsActive || raft.Role != Role.Leader || unapplied.ChangesRules()) return null;
        if (IsOwnWork(question, raft.Configuration, members)) return new Verdict(null, raft.LastPosition.Index);
        if ((Refusal(caller) ?? Refusal(change, raft.Configuration, members)) is { } refusal) return new Verdict(refusal, LogIndex.Zero);
        if (AreEnoughAlive(requester, question, now) is not { } areAlive) return null;
        NodeFailure failure = change is PromoteLearner ? NodeFailure.LearnerNotReady : NodeFailure.Unhealthy;
        if (!areAlive) return Remember((requester, number), new Verdict(failure, LogIndex.Zero));

        switch (raft.TryChange(change, now, effects))
        {
            case ChangeRefusal.None:
                return Remember((requester, number), new Verdict(null, raft.LastPosition.Index));
            case ChangeRefusal.NotLeader or ChangeRefusal.Transferring or ChangeRefusal.TermNotOpen or ChangeRefusal.ChangeUnderWay:
                return null;
            case var refused:
                return new Verdict(Failure(refused), LogIndex.Zero);
        }
    }

    /// <summary>Returns null if that is not known yet. A result counts only once, so a change that has to wait is checked again.</summary>
    private bool? AreEnoughAlive(NodeId requester, MembershipFrame question, MonotonicTime now)
    {
        if (!IsStrict || _liveVoters.RuleFor(question.Change, raft.Configuration) is not { } rule) return true;
        (NodeId, ulong) key = (requester, question.Number);
        if (!_probed.TryGetValue(key, out (MembershipFrame, LiveVoterCheck.Probe Probe) begun))
        {
            if (_probed.Count < Capacity && _liveVoters.Begin(now) is { } probe) _probed.Add(key, (question, probe));
            return null;
        }

        bool? areAlive = _liveVoters.Decide(begun.Probe, rule, now);
        if (areAlive is not null) _probed.Remove(key);
        return areAlive;
    }

    private Verdict Remember((NodeId, ulong) request, Verdict verdict)
    {
        if (_decided.Count >= Capacity) _decided.Clear();
        return _decided[request] = verdict;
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
    /// begins after it was deposed is never committed.
    /// </summary>
    private NodeFailure? Refusal(Caller caller) =>
        AccessRights.Of(caller, applied.Root.Access).RefuseAdministration() is null ? null : NodeFailure.PermissionDenied;

    /// <summary>Returns the reason if etcd would refuse the change, although the protocol allows it.</summary>
    private NodeFailure? Refusal(ConfigurationChange change, Configuration configuration, MemberTable members)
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
            case RemoveMember when IsStrict && configuration.IsVoter(change.Member) && !IsEnoughLeft(change.Member, members):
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
        DemoteVoter => !configuration.IsVoter(change.Member),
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
