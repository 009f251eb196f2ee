using Microsoft.Extensions.Logging;
using Tenure.Leases;

namespace Tenure.Records;

/// <summary>Stores an election's lease in a versioned record. ADR 29 explains the protocol.</summary>
internal sealed class RecordLeaseStore : ILeaseStore<RecordSnapshot>, IMissingLeaseWait
{
    private readonly string _election;
    private readonly Func<string, IVersionedObject> _records;
    private readonly RecordElectionOptions _settings;
    private readonly LeaderElectionOptions _options;
    private readonly ElectionRuntime _runtime;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _disposed = new();
    private readonly IVersionedObject _adapter;
    private readonly LeaseTimer _timer;
    private readonly TokenHistory _tokens;
    private volatile bool _isPrepared;

    private RecordLeaseStore(
        string election,
        Func<string, IVersionedObject> records,
        RecordElectionOptions settings,
        LeaderElectionOptions options,
        ElectionRuntime runtime,
        ILogger logger)
    {
        (_election, _records, _settings, _options) = (election, records, settings, options);
        (_runtime, _logger, WaitsIfMissing) = (runtime, logger, settings.WaitIfMissing);
        _adapter = Open(election);
        _timer = new LeaseTimer(options.ClockDrift, runtime.Time);
        _tokens = new TokenHistory(runtime.Time);
        Client = new RecordClient(_adapter, settings.AttemptTimeout, runtime, _disposed.Token);
        Probe = new ConditionProbe(Client, runtime);
    }

    public RecordClient Client { get; }

    public ConditionProbe Probe { get; }

    public bool WaitsIfMissing { get; set; }

    /// <summary>An absent server must not hold up a shutdown for several timeouts.</summary>
    public TimeSpan ReleaseTime => TimeSpan.FromSeconds(3);

    /// <summary>Creates the backend of one candidate. The options are valid, and nothing is sent yet.</summary>
    public static IElectionBackend Connect(ElectionContext context, Func<string, IVersionedObject> records, RecordElectionOptions settings)
    {
        RecordLeaseStore store = new(context.Name, records, settings, context.Options, context.Runtime, context.Logger);
        return new LeaseElectionBackend<RecordSnapshot>(context, store);
    }

    public async Task<RecordSnapshot> BeginAttemptAsync(CancellationToken cancellationToken)
    {
        if (_isPrepared) return await ReadAsync(cancellationToken);
        IReadOnlyList<string> warnings = await Client.CheckStoreAsync(cancellationToken);
        RecordSnapshot first = await ReadAsync(cancellationToken);
        if (first is { Leader: not null, Record: { } held }) await Probe.CheckAsStandbyAsync(held, cancellationToken);
        if (first.Record is null && WaitsIfMissing) _logger.RecordMissing(_election, Client.Name);
        _isPrepared = true;
        foreach (string warning in warnings) _logger.StoreUnsafe(_election, Client.Name, OneLine.Of(warning));
        return await ReadAsync(cancellationToken);
    }

    public async Task<RecordSnapshot> ReadAsync(CancellationToken cancellationToken)
    {
        // Responses may arrive out of order, so only what was known before the request can prove a loss.
        (long Token, TimeSpan Lease) known = _tokens.Highest;
        VersionedContent? found = await Client.ReadAsync(cancellationToken);
        ElectionRecord? record = found is null ? null : Parse(found.Content);
        if (record is not null) _tokens.Add(record.Token, record.Lease);

        TimeSpan duration = record?.Lease ?? TimeSpan.Zero;
        bool isLost = (record?.Token ?? 0) < known.Token;
        if (isLost && _tokens.IsNewLoss(known.Token)) _logger.RecordLost(_election, Client.Name, known.Token);
        // The leader whose write was lost does not know it yet.
        if (isLost || (record is null && WaitsIfMissing))
            duration = new[] { duration, known.Lease, _options.LeaseDuration }.Max();
        return new RecordSnapshot(record, found?.Version, _timer.Observe((found?.Version, record?.Write), duration));
    }

    public ILeaseWatch<RecordSnapshot> CreateWatch() =>
        new RecordWatch(_election, Client, _settings.PollInterval, _runtime, _logger, _disposed.Token);

    public ILease<RecordSnapshot> CreateLease() => new RecordLease(_election, this, _tokens, _options, _runtime);

    public async Task<bool> TryDeposeAsync(RecordSnapshot snapshot, CancellationToken cancellationToken)
    {
        ElectionRecord free = ElectionRecord.Free(_election, snapshot.Record!.Token, _runtime.NewGuid());
        return await Client.TryWriteAsync(free.ToBytes(), snapshot.Version, cancellationToken) is not null
            || (await ReadAsync(cancellationToken)).Record?.Campaign != snapshot.Record.Campaign;
    }

    public IVersionedObject OpenRecord(string key)
    {
        IVersionedObject adapter = Open(StoreRecord.NameOf(_election, key));
        RecordClient client = new(adapter, _settings.AttemptTimeout, _runtime, _disposed.Token);
        return new StoreRecord(client, _settings.PollInterval, _runtime);
    }

    public void Dispose()
    {
        _ = _runtime.CancelAsync(_disposed);
        (_adapter as IDisposable)?.Dispose();
    }

    private IVersionedObject Open(string name) => _records(name) ?? throw new InvalidOperationException(
        $"Election '{_election}': the function that opens records returned null for '{name}'.");

    private ElectionRecord Parse(ReadOnlyMemory<byte> content) =>
        ElectionRecord.Parse(content, _election, out (string Text, string Advice) problem) ?? throw Client.Unfit(
            $"the content {problem.Text}, so the election '{_election}' leaves it unchanged; {problem.Advice}");
}
