using Tenure.Node.Leases;
using Tenure.Protocols;
using Tenure.Protocols.Leases;
using Tenure.Store;

namespace Tenure.Simulator.Search.Leases;

/// <summary>Gives numbers to all possible states of the grantor's side, together with all its messages.</summary>
internal sealed class GrantorTable(Numbering<Word, Word> words, NumberedSets sets)
{
    private const int MaxCampaigns = 100;

    private readonly Numbering<UInt128, GrantorSnapshot> _snapshots = new();
    private readonly Dictionary<(int Grantor, LeaseEvent Event, MonotonicTime Now), int> _next = [];

    public GrantorSnapshot this[int grantor] => _snapshots[grantor];

    /// <summary>The numbers of the grantor's messages.</summary>
    public int[] SentBy(int grantor) => sets[this[grantor].Sent];

    public static LeaseId LeaseOf(int candidate, CampaignId campaign) => new(candidate * MaxCampaigns + campaign.Value);

    public int Start() => NumberOf(GrantorSnapshot.Start());

    /// <summary>Returns the grantor with only some of its messages.</summary>
    public int Keep(int grantor, Predicate<int> isKept)
    {
        int sent = sets.Where(this[grantor].Sent, isKept);
        if (sent == this[grantor].Sent) return grantor;
        GrantorSnapshot after = this[grantor].Copy();
        after.Sent = sent;
        return NumberOf(after);
    }

    /// <summary>Whether a message from a candidate can still change anything here.</summary>
    public bool Heeds(int grantor, Word word)
    {
        LeaseId lease = LeaseOf(word.Candidate, word.Campaign);
        return word.Kind switch
        {
            WordKind.Request => !this[grantor].Ever.Contains(lease),
            WordKind.Release => this[grantor].Alive.Contains(lease) || !this[grantor].Ever.Contains(lease),
            _ => true,
        };
    }

    public IEnumerable<LeaseEvent> OwnEvents(int grantor)
    {
        foreach (LeaseId lease in this[grantor].Alive)
        {
            if (!this[grantor].Grantor.IsEnding(lease)) continue;
            yield return new LeaseEvent(LeaseEventKind.Revoke, (int)lease.Value);
            yield return new LeaseEvent(LeaseEventKind.Return, (int)lease.Value);
        }
    }

    public int Next(int grantor, LeaseEvent happened, MonotonicTime now)
    {
        if (_next.TryGetValue((grantor, happened, now), out int next)) return next;

        GrantorSnapshot after = this[grantor].Copy();
        // The real loop does this whenever it runs.
        after.Grantor.Observe(now);
        Call(after, happened, now);
        next = NumberOf(after);
        _next.Add((grantor, happened, now), next);
        return next;
    }

    private void Call(GrantorSnapshot grantor, LeaseEvent happened, MonotonicTime now)
    {
        var lease = new LeaseId(happened.Detail);
        switch (happened.Kind)
        {
            case LeaseEventKind.Receive:
                Receive(grantor, words[happened.Detail], now);
                break;
            case LeaseEventKind.Tick:
                grantor.Grantor.CollectDue(now, max: 10);
                break;
            case LeaseEventKind.Revoke:
                End(grantor, lease);
                break;
            case LeaseEventKind.Return:
                grantor.Grantor.ReturnDue(lease);
                break;
            case LeaseEventKind.Failover:
                grantor.Grantor = new Grantor(LeaseClocks.ElectionTimeout);
                grantor.Grantor.Promote(grantor.Alive.Select(alive => new Lease(alive, Seconds)), now);
                break;
        }
    }

    private static long Seconds => (long)LeaseClocks.Terms.Duration.TotalSeconds;

    private void Receive(GrantorSnapshot grantor, Word word, MonotonicTime now)
    {
        LeaseId lease = LeaseOf(word.Candidate, word.Campaign);
        switch (word.Kind)
        {
            case WordKind.Request when !grantor.Ever.Contains(lease):
                grantor.Ever.Add(lease);
                grantor.Alive.Add(lease);
                grantor.Grantor.Add(lease, Seconds, now);
                Say(grantor, word with { Kind = WordKind.Granted });
                AnnounceFirst(grantor);
                break;
            case WordKind.Renew:
                bool renewed = grantor.Grantor.KeepAlive(lease, now) is not null;
                Say(grantor, word with { Kind = renewed ? WordKind.Renewed : WordKind.Gone });
                break;
            case WordKind.Release:
                End(grantor, lease);
                break;
        }
    }

    private void End(GrantorSnapshot grantor, LeaseId lease)
    {
        if (!grantor.Alive.Remove(lease)) return;
        grantor.Grantor.Remove(lease);
        AnnounceFirst(grantor);
    }

    private void AnnounceFirst(GrantorSnapshot grantor)
    {
        if (grantor.Alive.Count == 0) return;
        (long candidate, long campaign) = Math.DivRem(grantor.Alive[0].Value, MaxCampaigns);
        Say(grantor, new Word(WordKind.Won, (int)candidate, new CampaignId(campaign), MonotonicTime.Zero));
    }

    private void Say(GrantorSnapshot grantor, Word word) => grantor.Sent = sets.With(grantor.Sent, words.NumberOf(word, word));

    private int NumberOf(GrantorSnapshot snapshot) => _snapshots.NumberOf(snapshot.Digest(), snapshot);
}
