using Tenure.Protocols;
using Tenure.Protocols.Leases;

namespace Tenure.Simulator.Search.Leases;

/// <summary>Gives numbers to all possible states of a candidate, together with all its messages.</summary>
internal sealed class CandidateTable(Numbering<Word, Word> words, NumberedSets sets)
{
    private readonly Numbering<Candidate, Candidate> _candidates = new();
    private readonly Dictionary<(int Candidate, LeaseEvent Event, MonotonicTime Now), int> _next = [];
    private readonly List<LeaseEffect> _effects = [];

    public LeaseHolder this[int candidate] => _candidates[candidate].Holder;

    public CampaignId CampaignOf(int candidate) => _candidates[candidate].Campaign;

    /// <summary>The numbers of the candidate's messages.</summary>
    public int[] SentBy(int candidate) => sets[_candidates[candidate].Sent];

    public int Start(int place) => NumberOf(new Candidate(place, new LeaseHolder(LeaseClocks.Terms), default, NumberedSets.Empty));

    /// <summary>Returns the candidate without a message that has arrived.</summary>
    public int Without(int candidate, int word) => Keep(candidate, each => each != word);

    /// <summary>Returns the candidate with only some of its messages.</summary>
    public int Keep(int candidate, Predicate<int> isKept)
    {
        Candidate before = _candidates[candidate];
        int sent = sets.Where(before.Sent, isKept);
        return sent == before.Sent ? candidate : NumberOf(before with { Sent = sent });
    }

    /// <summary>
    /// Whether a message from the grantor can still change anything. A message for an earlier campaign cannot, and
    /// neither can an older confirmation.
    /// </summary>
    public bool Heeds(int candidate, Word word)
    {
        LeaseHolder holder = this[candidate];
        if (word.Campaign != CampaignOf(candidate)) return false;
        return word.Kind switch
        {
            WordKind.Granted => holder.Stage == Stage.Asking,
            WordKind.Won => holder.Stage is Stage.Asking or Stage.Standing,
            WordKind.Renewed => Renews(holder) && word.Sent + LeaseClocks.Terms.Validity(LeaseClocks.Terms.Duration) > holder.Deadline,
            _ => Renews(holder),
        };
    }

    /// <summary>Whether the candidate's campaign may still need its lease.</summary>
    public bool MayNeed(int candidate, Word word) =>
        word.Campaign == CampaignOf(candidate) && this[candidate].Stage is not (Stage.Idle or Stage.Lost);

    private static bool Renews(LeaseHolder holder) => holder.Stage is Stage.Standing or Stage.Leading or Stage.Draining;

    /// <summary>The events that can now happen at this candidate, without messages.</summary>
    public IEnumerable<LeaseEvent> OwnEvents(int candidate, MonotonicTime now)
    {
        LeaseHolder holder = this[candidate];
        if (holder.NextDeadline <= now) yield return new LeaseEvent(LeaseEventKind.Tick);
        if (holder.Stage is Stage.Draining or Stage.Lost) yield return new LeaseEvent(LeaseEventKind.Drained);
    }

    public int Next(int candidate, LeaseEvent happened, MonotonicTime now)
    {
        if (_next.TryGetValue((candidate, happened, now), out int next)) return next;

        Candidate before = _candidates[candidate];
        LeaseHolder holder = before.Holder with { };
        _effects.Clear();
        Call(holder, before.Campaign, happened, now);
        CampaignId campaign = _effects.OfType<StartCampaign>().LastOrDefault()?.Campaign ?? before.Campaign;
        int sent = before.Sent;
        foreach (LeaseEffect effect in _effects)
            if (WordOf(effect, before.Place, now) is { } word) sent = sets.With(sent, words.NumberOf(word, word));
        next = NumberOf(new Candidate(before.Place, holder, campaign, sent));
        _next.Add((candidate, happened, now), next);
        return next;
    }

    private void Call(LeaseHolder holder, CampaignId campaign, LeaseEvent happened, MonotonicTime now)
    {
        switch (happened.Kind)
        {
            case LeaseEventKind.Receive:
                Receive(holder, words[happened.Detail], now);
                break;
            case LeaseEventKind.Tick:
                holder.Tick(now, _effects);
                break;
            case LeaseEventKind.Campaign:
                holder.Campaign(_effects);
                break;
            case LeaseEventKind.Resign:
                holder.Resign(now, _effects);
                break;
            case LeaseEventKind.Drained:
                holder.Drained(campaign, _effects);
                break;
        }
    }

    private void Receive(LeaseHolder holder, Word word, MonotonicTime now)
    {
        TimeSpan duration = LeaseClocks.Terms.Duration;
        switch (word.Kind)
        {
            case WordKind.Granted:
                holder.Granted(word.Campaign, word.Sent, duration, now, _effects);
                break;
            case WordKind.Won:
                holder.Won(word.Campaign, now, _effects);
                break;
            case WordKind.Renewed:
                holder.Renewed(word.Campaign, word.Sent, duration, now, _effects);
                break;
            case WordKind.Gone:
                holder.Renewed(word.Campaign, word.Sent, TimeSpan.Zero, now, _effects);
                break;
        }
    }

    private static Word? WordOf(LeaseEffect effect, int place, MonotonicTime now) => effect switch
    {
        StartCampaign start => new Word(WordKind.Request, place, start.Campaign, now),
        SendRenewal renewal => new Word(WordKind.Renew, place, renewal.Campaign, renewal.Sent),
        Release release => new Word(WordKind.Release, place, release.Campaign, MonotonicTime.Zero),
        _ => null,
    };

    private int NumberOf(Candidate candidate) => _candidates.NumberOf(candidate, candidate);

    /// <summary>
    /// A candidate. Two candidates are equal if all their values are. A stored lease holder is never called again, only
    /// its copies.
    /// </summary>
    private sealed record Candidate(int Place, LeaseHolder Holder, CampaignId Campaign, int Sent);
}
