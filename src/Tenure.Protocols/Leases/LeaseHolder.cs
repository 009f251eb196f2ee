namespace Tenure.Protocols.Leases;

/// <summary>The state of a candidate.</summary>
internal enum Stage : byte
{
    /// <summary>Not a candidate.</summary>
    Idle,

    /// <summary>The candidate has requested a lease.</summary>
    Asking,

    /// <summary>The candidate has a lease, renews it, and waits for its turn.</summary>
    Standing,

    /// <summary>The candidate leads.</summary>
    Leading,

    /// <summary>The candidate resigns. The work was signalled to stop, and the lease is renewed until the work has ended.</summary>
    Draining,

    /// <summary>The leadership is lost. The work was signalled to stop, and the lease is not renewed.</summary>
    Lost,
}

/// <summary>
/// The candidate's part of a lease. It decides when to renew the lease, how long to rely on it, and when to give it up.
/// It is synchronous and has no clock. A driver reports what has happened and when, and executes the effects.
///
/// The guarantee: the holder stops relying on its lease before the grantor can grant it to another. This follows from
/// these rules:
/// - The holder counts the lease from before it sent the request, and the grantor from when it applied the request. No
///   absolute time is sent to the other side.
/// - A response is valid for <see cref="LeaseTerms.Validity"/> after its request was sent, however late it arrives.
/// - Only the response to the newest request counts. Responses to older requests change nothing.
/// - After the deadline has passed, no response can continue the leadership.
/// - The work stops before the lease is released. A lost lease is not renewed.
///
/// A candidate that waits also gives up when its renewals stay unconfirmed. They may arrive although their responses are
/// lost, and would keep it first in a queue in which it never learns of its turn.
///
/// Others must guarantee three things. The driver's clock must count the time in which the machine was suspended. A
/// fence must refuse writes after a pause between a check of the clock and the write. And the grantor must never renew
/// an expired lease.
///
/// The record contains only plain values. So <c>with</c> copies it, equality compares everything, and a search can try
/// all orders of events.
/// </summary>
internal sealed record LeaseHolder
{
    private readonly LeaseTerms _terms;
    private CampaignId _campaign;
    private TimeSpan _renewEvery;
    private MonotonicTime _lastSent;
    private MonotonicTime _newestAcknowledged;
    private MonotonicTime _nextRenewal = MonotonicTime.Never;
    private MonotonicTime _drainEnd = MonotonicTime.Never;

    /// <summary>A grant may arrive late, so the first renewal has its full time from then on.</summary>
    private MonotonicTime _firstRenewalEnd;

    private bool _won;

    public LeaseHolder(LeaseTerms terms)
    {
        Invariant.Holds(terms.Problem() is null);
        _terms = terms;
    }

    public Stage Stage { get; private set; }

    /// <summary>
    /// If set, each renewal is brought forward to an instant of this grid. An early renewal is always safe, because the
    /// deadline depends only on when a request was sent.
    /// </summary>
    public TimeGrid? Grid { get; set; }

    /// <summary>
    /// Whether each renewal replaces the version that the last one wrote. A renewal would then fail beside an earlier one that is
    /// only slow, so it waits a little for that response.
    /// </summary>
    public bool RenewsInTurn { get; init; }

    /// <summary>
    /// Until when the candidate may rely on the lease. For others, the value matters only while this candidate leads.
    /// </summary>
    public MonotonicTime Deadline { get; private set; }

    /// <summary>The time of the next call of <see cref="Tick"/>.</summary>
    public MonotonicTime NextDeadline => Stage switch
    {
        Stage.Standing => MonotonicTime.Earlier(_nextRenewal, WaitEnd),
        Stage.Leading => MonotonicTime.Earlier(_nextRenewal, Deadline),
        Stage.Draining => MonotonicTime.Earlier(MonotonicTime.Earlier(_nextRenewal, Deadline), _drainEnd),
        _ => MonotonicTime.Never,
    };

    private bool Renews => Stage is Stage.Standing or Stage.Leading or Stage.Draining;

    private MonotonicTime WaitEnd => MonotonicTime.Later(Deadline, _firstRenewalEnd);

    /// <summary>Starts a campaign. The candidate must be idle.</summary>
    public void Campaign(List<LeaseEffect> effects)
    {
        Invariant.Holds(Stage == Stage.Idle);
        _campaign = new CampaignId(_campaign.Value + 1);
        _won = false;
        _newestAcknowledged = MonotonicTime.LongAgo;
        Deadline = MonotonicTime.LongAgo;
        Stage = Stage.Asking;
        effects.Add(new StartCampaign(_campaign));
    }

    /// <summary>The lease was granted. Its request was sent after <paramref name="sent"/>.</summary>
    public void Granted(CampaignId campaign, MonotonicTime sent, TimeSpan granted, MonotonicTime now, List<LeaseEffect> effects)
    {
        if (campaign != _campaign || Stage != Stage.Asking) return;
        Stage = Stage.Standing;
        _lastSent = sent;
        Confirm(sent, granted, now, effects);
        if (Stage != Stage.Standing) return;
        _firstRenewalEnd = now + (Deadline - sent);
        // A leadership that began with less than half of its time could end before its first renewal.
        if (Deadline - now < now - sent) Deadline = MonotonicTime.LongAgo;
        RenewWhereDue(now, effects);
    }

    /// <summary>
    /// The candidate's turn has come: after the wait, its entry was seen in the first place. The candidate leads as
    /// soon as it knows that its lease is valid.
    /// </summary>
    public void Won(CampaignId campaign, MonotonicTime now, List<LeaseEffect> effects)
    {
        if (campaign != _campaign || Stage != Stage.Standing) return;
        _won = true;
        LeadWhereWon(now, effects);
        Tick(now, effects);
    }

    /// <summary>A renewal got a response. A granted time of zero or less means that the lease no longer exists.</summary>
    public void Renewed(CampaignId campaign, MonotonicTime sent, TimeSpan granted, MonotonicTime now, List<LeaseEffect> effects)
    {
        Tick(now, effects);
        if (campaign != _campaign || !Renews) return;
        Confirm(sent, granted, now, effects);
        RenewWhereDue(now, effects);
    }

    /// <summary>A renewal failed. Only the deadline limits how long this may continue.</summary>
    public void RenewalFailed(CampaignId campaign, MonotonicTime now, List<LeaseEffect> effects)
    {
        if (campaign == _campaign && Renews)
            _nextRenewal = MonotonicTime.Earlier(_nextRenewal, _lastSent + _terms.RetryAfter);
        Tick(now, effects);
    }

    /// <summary>The campaign or the leadership is over, or a request of the campaign failed.</summary>
    public void Ended(CampaignId campaign, EndReason reason, MonotonicTime now, List<LeaseEffect> effects)
    {
        Tick(now, effects);
        if (campaign == _campaign) End(reason, effects);
    }

    /// <summary>
    /// Resigns in any state. If the candidate leads, the work is signalled to stop first, and the lease is renewed until it
    /// has ended.
    /// </summary>
    public void Resign(MonotonicTime now, List<LeaseEffect> effects)
    {
        Tick(now, effects);
        if (Stage is Stage.Asking or Stage.Standing) End(EndReason.Resigned, effects);
        else Drain(EndReason.Resigned, now, effects);
    }

    /// <summary>
    /// Hands the leadership to another candidate, in the same way as <see cref="Resign"/>. It does nothing if this
    /// candidate does not lead.
    /// </summary>
    public void HandOver(MonotonicTime now, List<LeaseEffect> effects)
    {
        Tick(now, effects);
        Drain(EndReason.HandedOver, now, effects);
    }

    /// <summary>The work has ended after <see cref="StopWork"/>.</summary>
    public void Drained(CampaignId campaign, List<LeaseEffect> effects)
    {
        if (campaign != _campaign || Stage is not (Stage.Draining or Stage.Lost)) return;
        Leave(effects);
    }

    /// <summary>Handles the passing of time.</summary>
    public void Tick(MonotonicTime now, List<LeaseEffect> effects)
    {
        if (Stage is Stage.Leading && now >= Deadline) End(EndReason.DeadlinePassed, effects);
        if (Stage is Stage.Standing && now >= WaitEnd) End(EndReason.DeadlinePassed, effects);
        if (Stage is Stage.Draining && (now >= Deadline || now >= _drainEnd)) Stage = Stage.Lost;
        RenewWhereDue(now, effects);
    }

    private void Drain(EndReason reason, MonotonicTime now, List<LeaseEffect> effects)
    {
        if (Stage != Stage.Leading) return;
        Stage = Stage.Draining;
        _drainEnd = now + _terms.DrainLimit;
        effects.Add(new StopWork(_campaign, reason));
    }

    private MonotonicTime RenewalAfter(MonotonicTime sent) => Grid?.Next(sent, _renewEvery) ?? sent + _renewEvery;

    private void RenewWhereDue(MonotonicTime now, List<LeaseEffect> effects)
    {
        if (!Renews || now < _nextRenewal) return;
        _lastSent = now;
        _nextRenewal = RenewalAfter(now);
        if (RenewsInTurn) _nextRenewal = MonotonicTime.Later(_nextRenewal, now + _terms.Turn);
        effects.Add(new SendRenewal(_campaign, now));
    }

    /// <summary>
    /// Updates the deadline after a response. If the grantor grants less than the requested time, the shorter time
    /// counts. If it grants more, the requested time counts.
    /// </summary>
    private void Confirm(MonotonicTime sent, TimeSpan granted, MonotonicTime now, List<LeaseEffect> effects)
    {
        if (granted <= TimeSpan.Zero)
        {
            End(EndReason.LeaseGone, effects);
            return;
        }

        if (sent < _newestAcknowledged) return;
        TimeSpan counted = granted < _terms.Duration ? granted : _terms.Duration;
        _newestAcknowledged = sent;
        _renewEvery = counted < _terms.Duration && counted / 3 < _terms.RenewEvery ? counted / 3 : _terms.RenewEvery;
        _nextRenewal = RenewalAfter(_lastSent);
        Deadline = sent + _terms.Validity(counted);
        if (Stage == Stage.Standing)
            LeadWhereWon(now, effects);
        else if (now < Deadline)
            effects.Add(new Lead(_campaign, Deadline));
        else
            Tick(now, effects);
    }

    private void LeadWhereWon(MonotonicTime now, List<LeaseEffect> effects)
    {
        if (!_won || now >= Deadline) return;
        Stage = Stage.Leading;
        effects.Add(new Lead(_campaign, Deadline));
    }

    private void End(EndReason reason, List<LeaseEffect> effects)
    {
        switch (Stage)
        {
            case Stage.Asking or Stage.Standing:
                effects.Add(new CampaignEnded(_campaign, reason));
                Leave(effects);
                break;
            case Stage.Leading:
                Stage = Stage.Lost;
                effects.Add(new StopWork(_campaign, reason));
                break;
            case Stage.Draining:
                Stage = Stage.Lost;
                effects.Add(new Forfeit(_campaign));
                break;
        }
    }

    private void Leave(List<LeaseEffect> effects)
    {
        Stage = Stage.Idle;
        effects.Add(new Release(_campaign));
    }
}
