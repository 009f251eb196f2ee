using Tenure.Store;

namespace Tenure.Simulator.Deployments;

/// <summary>Writes through random members. A confirmed write must stay, and its revision, which is a token, must rise.</summary>
internal sealed class WriteChecker(Site site)
{
    private readonly List<Bytes> _confirmed = [];
    private readonly HashSet<Revision> _tokens = [];
    private Revision _highest;
    private int _begun;

    /// <summary>When the newest of the confirmed writes began.</summary>
    public TimeSpan LastConfirmed { get; private set; }

    public void Start()
    {
        site.Scheduler.After(site.Seconds(0.05, 0.6), Start);
        Replica[] members = [.. site.Replicas.Where(replica => replica.Member is not null)];
        if (members.Length == 0) return;
        Replica chosen = site.Random.Pick(members);
        chosen.Run(() => Write(chosen));
    }

    /// <summary>The disks of a majority are gone, so only the writes in this store must stay.</summary>
    public void KeepOnly(StoreRoot store) => _confirmed.RemoveAll(key => store.Find(key) is null);

    public void CheckAll(Replica leader)
    {
        foreach (Bytes key in _confirmed) MustHave(leader, key);
    }

    public void Write(Replica replica)
    {
        Bytes key = Bytes.Utf8($"{++_begun}");
        Bytes? previous = _confirmed.Count > 0 ? _confirmed[^1] : null;
        (Revision before, TimeSpan begunAt) = (_highest, site.Now);
        replica.Member!.Write(new PutCommand(key, key), result =>
        {
            if (result is not PutResult { Revision: var token }) return;
            site.Count("confirmed write");
            if (token <= before || !_tokens.Add(token)) site.Report("token-order", $"{replica} gives token {token} after {before}");
            if (previous is { } earlier && _confirmed.Contains(earlier)) MustHave(replica, earlier);
            _confirmed.Add(key);
            if (token > _highest) _highest = token;
            if (begunAt > LastConfirmed) LastConfirmed = begunAt;
        });
    }

    private void MustHave(Replica replica, Bytes key)
    {
        if (replica.Member!.Core.Root.Find(key) is null) site.Report("lost-write", $"{replica} lacks the confirmed write {key}");
    }
}
