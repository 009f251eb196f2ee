using Tenure.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Records;

/// <summary>A store with the record of one election, the record of its job or group, the seats of that group, and beacons.</summary>
internal sealed class SimulatedRecordStore
{
    private readonly RecordWorld _world;
    private readonly List<VersionedContent> _history = [];
    private readonly HashSet<Guid> _released = [];
    private readonly Dictionary<string, SimulatedObject> _others = [];

    public SimulatedRecordStore(RecordWorld world) => (_world, Lease.Changed) = (world, OnLeaseChanged);

    public SimulatedObject Lease { get; } = new();

    /// <summary>The record of the job or the group.</summary>
    public SimulatedObject Data { get; } = new();

    /// <summary>The content of <see cref="Lease"/>.</summary>
    public ElectionRecord? Record { get; private set; }

    /// <summary>The tokens of the leaderships that an operator or false evidence has ended.</summary>
    public HashSet<long> Deposed { get; } = [];

    /// <summary>The tokens whose take a rollback has undone.</summary>
    public HashSet<long> RolledBack { get; } = [];

    /// <summary>Requests that are sent until then get no response.</summary>
    public TimeSpan DownUntil { get; set; }

    /// <summary>Requests that arrive until then are lost, because they were sent to the server that has failed.</summary>
    public TimeSpan FailoverUntil { get; private set; }

    public static ElectionRecord Parse(ReadOnlyMemory<byte> content) =>
        ElectionRecord.Parse(content, RecordScenario.Election, out (string Text, string Advice) problem)
        ?? throw new InvalidOperationException($"A candidate wrote a content that {problem.Text}.");

    public SimulatedObject Open(string name)
    {
        if (name == RecordScenario.Election) return Lease;
        if (name == StoreRecord.NameOf(RecordScenario.Election, _world.Scenario.DataKey)) return Data;
        return _others.TryGetValue(name, out SimulatedObject? other) ? other : _others[name] = new();
    }

    /// <summary>A campaign has ended and nothing disturbed its release, so it must never hold the lease again.</summary>
    public void Released(Guid campaign)
    {
        _released.Add(campaign);
        CheckHolder();
    }

    /// <summary>Frees the lease, as an operator would. Its holder may overlap with the next one until it notices.</summary>
    public void Depose()
    {
        if (Record is not { Holder: not null } held) return;
        Deposed.Add(held.Token);
        Lease.TryWrite(ElectionRecord.Free(held.Election, held.Token, held.Write).ToBytes(), Lease.Content!.Version);
    }

    public void LoseData(DataLoss loss, RandomStream random)
    {
        if (loss == DataLoss.None || _history.Count < 2) return;
        _world.CountFault(loss == DataLoss.Deletion ? "deletion" : "rollback", "the store");
        _world.HasLostData = true;
        int lostWrites = 1 + random.Below(Math.Min(8, _history.Count - 1));
        Lease.Replace(loss == DataLoss.Rollback ? _history[^(lostWrites + 1)] : null);
        if (loss != DataLoss.Rollback) return;
        // Dates keep tokens apart only if the failover takes longer than the clocks differ.
        DownUntil = FailoverUntil = _world.Scheduler.Now + TimeSpan.FromSeconds(1);
        RolledBack.UnionWith(_history.Select(lost => Parse(lost.Content).Token).Where(token => token > Record!.Token));
    }

    private void OnLeaseChanged()
    {
        Record = Lease.Content is { } content ? Parse(content.Content) : null;
        if (Lease.Content is { } written) _history.Add(written);
        _world.Narrate(Record is null ? "no record" : $"record: token {Record.Token}, {Record.Holder ?? "free"}");
        CheckHolder();
    }

    private void CheckHolder()
    {
        // After a loss of data, a late request can find the version that it expects again.
        if (_world.HasLostData || Record is not { Campaign: { } campaign } record) return;
        if (_released.Contains(campaign) || Deposed.Contains(record.Token))
            _world.Report("left-behind", $"{record.Holder} holds the lease with {record.Token} after its end");
    }
}
