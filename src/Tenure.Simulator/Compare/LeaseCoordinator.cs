using Tenure.Node.Leases;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Simulator.Compare;

/// <summary>
/// One of the members with the leases. The real Raft node replicates the book, and the real grantor decides on the
/// leader when leases end. As in production, a quorum must confirm the leader before it acknowledges a renewal or ends a
/// lease.
/// </summary>
internal sealed class LeaseCoordinator(
    Arena arena, int number, IReadOnlyList<NodeId> voters, Action<int, Message> send, LeaseContest contest)
    : RaftHost(arena, number, voters, send)
{
    private static readonly TimeSpan ElectionTimeout = new RaftOptions { Id = NodeId.None }.ElectionTimeoutMax;

    private readonly LeaseBook _book = new();
    private readonly Dictionary<LeaseId, GrantRequest> _requests = [];

    /// <summary>What to do when a quorum has confirmed the leader, or has not.</summary>
    private readonly Dictionary<ReadId, Action<bool>> _confirming = [];

    private Grantor _grantor = new(ElectionTimeout);
    private ulong _reads;

    protected override MonotonicTime NextDeadline => MonotonicTime.Earlier(base.NextDeadline, _grantor.NextDeadline);

    public void Deliver(LeaseWord word) => Happen(() => Receive(word));

    protected override void Begin()
    {
        base.Begin();
        _book.Entries.Clear();
        _requests.Clear();
        _confirming.Clear();
        _grantor = new Grantor(ElectionTimeout);
    }

    protected override void Tick(MonotonicTime now)
    {
        base.Tick(now);
        _grantor.Observe(now);
        foreach (LeaseId due in _grantor.CollectDue(now, max: 100)) EndConfirmed(due);
    }

    protected override void Happened(IReadOnlyList<RoleChange> changes, IReadOnlyList<Entry> committed, IReadOnlyList<ReadOutcome> reads)
    {
        if (Node.Role != Role.Leader) _grantor.Demote();
        else _grantor.Observe(Now);
        LeaseEntry? first = _book.First;
        foreach (Entry entry in committed) Apply(entry);
        if (_grantor.IsActive && _book.First != first) AnnounceFirst();
        foreach (ReadOutcome read in reads)
            if (_confirming.Remove(read.Read, out Action<bool>? confirmed)) confirmed(read.Index is not null);
    }

    private void Receive(LeaseWord word)
    {
        if (!_grantor.IsActive)
        {
            if (word is LeaseRequest request) contest.Say(Number, new Redirect(request, contest.CoordinatorOf(Node.Leader)));
            return;
        }

        LeaseId lease = LeaseBook.LeaseOf(word.Candidate, word.Campaign);
        switch (word)
        {
            case GrantRequest grant when _book.Find(grant.Candidate, grant.Campaign) is not null:
                contest.Say(Number, new LeaseResult(grant, IsAlive: true));
                AnnounceFirst(_book.Find(grant.Candidate, grant.Campaign)!);
                break;
            case GrantRequest grant:
                if (TryPropose(LeaseBook.Command(grants: true, grant.Candidate, grant.Campaign))) _requests[lease] = grant;
                break;
            case RenewLease renew:
                Confirm(isLeader =>
                {
                    if (isLeader) contest.Say(Number, new LeaseResult(renew, _grantor.KeepAlive(lease, Now) is not null));
                });
                break;
            case ReleaseLease release:
                TryPropose(LeaseBook.Command(grants: false, release.Candidate, release.Campaign));
                break;
        }
    }

    private void Apply(Entry entry)
    {
        if (_book.Apply(entry) is { } change)
        {
            if (change.IsGranted) Granted(change.Lease);
            else _grantor.Remove(change.Lease.Lease);
        }

        if (Node.Role != Role.Leader || _grantor.IsActive || entry.Term != Node.Term) return;
        _grantor.Promote(_book.Entries.Select(lease => new Lease(lease.Lease, LeaseContest.LeaseSeconds)), Now);
        AnnounceFirst();
    }

    private void Granted(LeaseEntry lease)
    {
        _grantor.Add(lease.Lease, LeaseContest.LeaseSeconds, Now);
        if (!_requests.Remove(lease.Lease, out GrantRequest? grant)) return;
        contest.Say(Number, new LeaseResult(grant, IsAlive: true));
        AnnounceFirst(lease);
    }

    private void AnnounceFirst()
    {
        foreach (LeaseEntry lease in _book.Entries) AnnounceFirst(lease);
    }

    private void AnnounceFirst(LeaseEntry to) => contest.Say(Number, new FirstIs(to.Candidate, to.Campaign, _book.First!));

    private void EndConfirmed(LeaseId lease)
    {
        contest.ElectionBegins();
        Confirm(isLeader =>
        {
            LeaseEntry? entry = _book.Entries.Find(each => each.Lease == lease);
            if (entry is null) return;
            if (!isLeader || !TryPropose(LeaseBook.Command(grants: false, entry.Candidate, entry.Campaign))) _grantor.ReturnDue(lease);
        });
    }

    private void Confirm(Action<bool> confirmed)
    {
        var read = new ReadId(++_reads);
        _confirming.Add(read, confirmed);
        Read(read);
    }
}
