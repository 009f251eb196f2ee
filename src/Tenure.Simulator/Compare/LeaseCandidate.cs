using Tenure.Protocols;
using Tenure.Protocols.Leases;

namespace Tenure.Simulator.Compare;

/// <summary>
/// A candidate with the real lease holder. It considers itself leader exactly as long as the holder's deadline allows.
/// </summary>
internal sealed class LeaseCandidate(Arena arena, int number, LeaseContest contest) : Candidate(arena, number)
{
    private const long MaxCampaignsOfALife = 1000;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan CampaignPause = TimeSpan.FromMilliseconds(100);

    private readonly List<LeaseEffect> _effects = [];
    private LeaseHolder _holder = new(LeaseContest.Terms);
    private long _life;
    private int _coordinator;
    private LeaseRequest? _pending;
    private MonotonicTime _responseDue = MonotonicTime.Never;
    private MonotonicTime _campaignDue = MonotonicTime.Never;
    private LeaseEntry? _first;

    public override int KnownLeader => _first?.Candidate ?? Nobody;

    public override ulong? Token => _first?.Token;

    protected override bool IsConvinced => _holder.Stage is Stage.Leading or Stage.Draining && Now < _holder.Deadline;

    protected override MonotonicTime NextDeadline =>
        MonotonicTime.Earlier(_holder.NextDeadline, MonotonicTime.Earlier(_responseDue, _campaignDue));

    public void Deliver(LeaseWord word) => Happen(() =>
    {
        Receive(word);
        CarryOut();
    });

    protected override void Begin()
    {
        _life++;
        _holder = new LeaseHolder(LeaseContest.Terms);
        _pending = null;
        _first = null;
        _responseDue = MonotonicTime.Never;
        _campaignDue = Now;
    }

    protected override void Tick(MonotonicTime now)
    {
        if (now >= _campaignDue)
        {
            _campaignDue = MonotonicTime.Never;
            _holder.Campaign(_effects);
        }

        if (now >= _responseDue) TryAnother(_coordinator + 1);
        _holder.Tick(now, _effects);
        CarryOut();
    }

    private void Receive(LeaseWord word)
    {
        if (word.Campaign / MaxCampaignsOfALife != _life) return;

        var campaign = new CampaignId(word.Campaign % MaxCampaignsOfALife);
        switch (word)
        {
            case LeaseResult { Request: var request, IsAlive: var isAlive }:
                OnReply();
                TimeSpan granted = isAlive ? LeaseContest.Terms.Duration : TimeSpan.Zero;
                if (request is GrantRequest) _holder.Granted(campaign, request.Sent, granted, Now, _effects);
                else _holder.Renewed(campaign, request.Sent, granted, Now, _effects);
                LeadWhereFirst();
                break;
            case Redirect { Request: var request, Leader: var leader } when request == _pending:
                TryAnother(leader >= 0 ? leader : _coordinator + 1);
                break;
            case FirstIs { First: var first }:
                _first = first;
                LeadWhereFirst();
                break;
        }
    }

    private void LeadWhereFirst()
    {
        if (_first is { } first && first.Candidate == Number && first.Campaign / MaxCampaignsOfALife == _life)
            _holder.Won(new CampaignId(first.Campaign % MaxCampaignsOfALife), Now, _effects);
    }

    private void OnReply()
    {
        _pending = null;
        _responseDue = MonotonicTime.Never;
    }

    /// <summary>
    /// Sends the request to another coordinator. A request for a lease is repeated without changes. Renewals are
    /// repeated by the lease holder itself.
    /// </summary>
    private void TryAnother(int coordinator)
    {
        _coordinator = coordinator % LeaseContest.Coordinators;
        LeaseRequest? request = _pending;
        OnReply();
        if (request is GrantRequest) HappenAfter(TimeSpan.FromMilliseconds(10), () => SendRequest(request));
        else if (request is not null) _holder.RenewalFailed(new CampaignId(request.Campaign % MaxCampaignsOfALife), Now, _effects);
    }

    private void SendRequest(LeaseRequest request)
    {
        _pending = request;
        _responseDue = Now + ResponseTimeout;
        contest.SendRequest(Number, _coordinator, request);
    }

    private void CarryOut()
    {
        LeaseEffect[] effects = [.. _effects];
        _effects.Clear();
        foreach (LeaseEffect effect in effects) CarryOut(effect);
        if (effects.Length > 0) CarryOut();
    }

    private void CarryOut(LeaseEffect effect)
    {
        switch (effect)
        {
            case StartCampaign start:
                SendRequest(new GrantRequest(Number, Named(start.Campaign), Now));
                break;
            case SendRenewal renewal:
                SendRequest(new RenewLease(Number, Named(renewal.Campaign), renewal.Sent));
                break;
            case StopWork stop:
                _holder.Drained(stop.Campaign, _effects);
                break;
            case Release release:
                contest.SendRequest(Number, _coordinator, new ReleaseLease(Number, Named(release.Campaign)));
                _campaignDue = Now + CampaignPause;
                break;
        }
    }

    private long Named(CampaignId campaign) => _life * MaxCampaignsOfALife + campaign.Value;
}
