using Tenure.Protocols.Leases;

namespace Tenure.Raft.ClusterLeader;

/// <summary>
/// Connects the cluster's leadership with the election, for one member. The cluster may elect a member that has no candidate.
/// So each member informs the others about its candidate, and a leader hands over the cluster's leadership if it is useless here.
///
/// - Only one campaign at a time has the seat, and only that campaign may lead.
/// - A term allows at most one leadership, because its number is the fencing token. After that leadership another member must
///   lead the cluster, so that a new term begins.
/// - No leadership begins in a term after the member has started to hand over: the successor may take over at any time.
/// - A campaign with a lease keeps the seat until it leaves or the lease ends, even while the process stops.
///
/// The record is synchronous and knows no clock. It contains only plain values, so <c>with</c> copies it, and equality compares
/// all of it.
/// </summary>
internal sealed record CandidateSeat
{
    private CampaignId? _campaign;

    /// <summary>The last term in which no leadership may begin any more.</summary>
    private Term _spent;

    /// <summary>
    /// Whether a record that was proposed may still reach the store. Only a later deletion makes sure that no record
    /// remains.
    /// </summary>
    private bool _mayBePublished;

    /// <summary>The record of the campaign that has the seat; null while the seat is free.</summary>
    public CandidateRecord? Record { get; private set; }

    /// <summary>When <see cref="Tick"/> is due.</summary>
    public MonotonicTime LeaseEnd { get; private set; } = MonotonicTime.Never;

    /// <summary>Whether the member is stopping, and accepts no campaign any more.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Gives the seat to a campaign. Returns false if another campaign has it.</summary>
    public bool TryTake(CampaignId campaign, string election, string candidate, ClusterView view)
    {
        FreeIfTermIsOver(view);
        if (_campaign is null && !IsClosed) (_campaign, Record) = (campaign, new CandidateRecord(election, candidate, Term.Zero));
        return Has(campaign);
    }

    /// <summary>Whether the campaign has the seat and may continue.</summary>
    public bool Has(CampaignId campaign) => _campaign == campaign && !IsClosed;

    /// <summary>The term in which the campaign leads or may begin to lead; null if there is none.</summary>
    public Term? TermOf(CampaignId campaign, ClusterView view)
    {
        if (!Has(campaign)) return null;
        return Record!.Leads > Term.Zero ? Record.Leads : OpenTerm(view);
    }

    /// <summary>Whether the campaign leads in the present term, as far as this member knows.</summary>
    public bool IsLeading(CampaignId campaign, ClusterView view) =>
        Has(campaign) && Record!.Leads > Term.Zero && Record.Leads == view.Leads;

    /// <summary>
    /// Extends the lease, because a quorum has confirmed that this member leads. Returns false if the campaign may no
    /// longer use the confirmation.
    /// </summary>
    public bool TryExtend(CampaignId campaign, MonotonicTime leaseEnd)
    {
        if (!Has(campaign)) return false;
        LeaseEnd = leaseEnd;
        return true;
    }

    /// <summary>
    /// Starts the campaign's leadership in the present term. Returns the term, or null if no leadership may begin in
    /// it.
    /// </summary>
    public Term? Claim(CampaignId campaign, ClusterView view)
    {
        if (!Has(campaign) || OpenTerm(view) is not { } term) return null;
        Record = Record! with { Leads = term };
        _spent = term;
        return term;
    }

    /// <summary>Frees the seat, because the campaign is over and nobody acts as its leader.</summary>
    public void Leave(CampaignId campaign)
    {
        if (_campaign == campaign) Free();
    }

    /// <summary>Handles the stop of the member. A campaign whose lease still lasts keeps the seat.</summary>
    public void Close()
    {
        IsClosed = true;
        if (LeaseEnd == MonotonicTime.Never) Free();
    }

    /// <summary>Handles the passing of time.</summary>
    public void Tick(MonotonicTime now)
    {
        if (now >= LeaseEnd) Free();
    }

    /// <summary>Reports that the deletion that <see cref="Notify"/> requested is in the store.</summary>
    public void Deleted() => _mayBePublished = false;

    /// <summary>
    /// Whether nothing is left to do after a campaign: the other members know that this member has no candidate, and a
    /// candidate that waits there can lead.
    /// </summary>
    public bool IsSettled(ClusterView view)
    {
        if (_campaign is not null) return true; // The next campaign must settle this now.
        return !_mayBePublished && view.Published is null && (view.Leads is null || !view.Waiting.Any(view.Connected.Contains));
    }

    /// <summary>Returns the next task, or null if there is none until something changes.</summary>
    public CandidateTask? Next(ClusterView view)
    {
        FreeIfTermIsOver(view);
        if (view.Published != Record || (Record is null && _mayBePublished))
        {
            _mayBePublished |= Record is not null;
            return new Notify(Record);
        }

        return view.Leads is { } term && !IsOfUse(term) && (Record is not null || view.Waiting.Count > 0) ? HandOverIn(term, view) : null;
    }

    private bool IsOfUse(Term term) => Record is not null && (term > _spent || Record.Leads == term);

    /// <summary>
    /// Chooses the successors. Members with a candidate come first. If only this member has a candidate, any member
    /// will do, because this member needs only a new term.
    /// </summary>
    private HandOver HandOverIn(Term term, ClusterView view)
    {
        NodeId[] successors = [.. view.Waiting.Where(view.Connected.Contains)];
        if (successors.Length == 0 && Record is not null) successors = [.. view.Connected];
        if (successors.Length > 0 && term > _spent) _spent = term;
        return new HandOver(successors, term);
    }

    private Term? OpenTerm(ClusterView view) => view.Leads > _spent ? view.Leads : null;

    /// <summary>Frees the seat if the term of its leadership is over, even if the campaign has not noticed it yet.</summary>
    private void FreeIfTermIsOver(ClusterView view)
    {
        if (Record is { } record && record.Leads > Term.Zero && record.Leads != view.Leads) Free();
    }

    private void Free() => (_campaign, Record, LeaseEnd) = (null, null, MonotonicTime.Never);
}
