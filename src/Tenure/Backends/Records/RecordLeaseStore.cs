using Tenure.Leases;

namespace Tenure.Records;

/// <summary>Stores an election's lease in a versioned record. ADR 29 explains the protocol.</summary>
internal sealed class RecordLeaseStore : ILeaseStore<RecordSnapshot>, IMissingLeaseWait
{
    private readonly ElectionContext _context;
    private readonly Func<string, IVersionedObject> _records;
    private readonly RecordElectionOptions _settings;
    private readonly CancellationTokenSource _disposed = new();
    private readonly IVersionedObject _adapter;

    /// <summary>Only this candidate's own reads count here: a lease that is missing again looks like one that is still missing.</summary>
    private readonly LeaseTimer _timer;

    private readonly StoreChecks _checks;
    private readonly CheckedTime _date;

    /// <summary>In a burst, a campaign follows a read at once. Its take checks the version, so it need not wait for another.</summary>
    private RecordSnapshot? _readAsFree;

    private RecordLeaseStore(ElectionContext context, Func<string, IVersionedObject> records, RecordElectionOptions settings)
    {
        _context = context;
        _records = records;
        _settings = settings;
        WaitsIfMissing = settings.WaitIfMissing;
        _adapter = Open(context.Name);
        _timer = new LeaseTimer(context.Options.ClockDrift, context.Runtime.Time);
        _checks = context.Family.Share(() => new StoreChecks());
        _date = context.Family.Share(() => new CheckedTime(context.Runtime.Time));
        Client = new RecordClient(_adapter, settings.TimeoutsOf(context), context.Runtime, _disposed.Token);
        Probe = new ConditionProbe(Client, _checks, context.Runtime);
    }

    public RecordClient Client { get; }

    public ConditionProbe Probe { get; }

    public IServerProbe? Server => _adapter is IServerProbe ? Client : null;

    public bool WaitsIfMissing { get; set; }

    public bool HasFoundLoss { get; private set; }

    public Func<CancellationToken, Task<long>> ReadLastTokenAsync => async ended => (await ReadAsync(ended)).Record?.Token ?? 0;

    public bool BatchesRequests => _adapter is IQueuedStore { BatchesRequests: true };

    public bool TokensFollowDate => true;

    /// <summary>A standby counts the lease from the poll that has shown the last renewal.</summary>
    public TimeSpan TakeoverDelay => PollInterval;

    public TimeSpan PollInterval => _settings.PollInterval;

    /// <summary>An absent server must not hold up a shutdown for several timeouts.</summary>
    public TimeSpan ReleaseTime => TimeSpan.FromSeconds(3);

    private TokenHistory Tokens => field ??= _context.Family.TokensOf(_context.Name, _date);

    private LeaseTimer HolderTimer => field ??= _context.Family.TimerOf(_context.Name, _context.Options.ClockDrift, _context.Runtime.Time);

    /// <summary>Creates the backend of one candidate. The options are valid, and nothing is sent yet.</summary>
    public static IElectionBackend Connect(ElectionContext context, Func<string, IVersionedObject> records, RecordElectionOptions settings)
    {
        RecordLeaseStore store = new(context, records, settings);
        return new LeaseElectionBackend<RecordSnapshot>(context, store);
    }

    public async Task<RecordSnapshot> BeginAttemptAsync(CancellationToken cancellationToken)
    {
        await CheckDateAsync(cancellationToken);
        RecordSnapshot? free = Interlocked.Exchange(ref _readAsFree, null);
        if (_checks.AreSettingsChecked) return free ?? await ReadAsync(cancellationToken);
        IReadOnlyList<string> warnings = await Client.CheckStoreAsync(cancellationToken);
        RecordSnapshot first = await ReadAsync(cancellationToken);
        if (first.Leader is not null) await Probe.CheckAsStandbyAsync(first.Record!, cancellationToken);
        // Siblings may check at the same time, and only one of them reports.
        if (!_checks.TryMarkSettingsChecked()) return await ReadAsync(cancellationToken);
        if (first.Record is null && WaitsIfMissing) _context.Log.RecordMissing(_context.Name, Client.Name);
        foreach (string warning in warnings)
            _context.OncePerHost(_context.Log, warning).StoreUnsafe(_context.Name, Client.Name, OneLine.Of(warning));
        return await ReadAsync(cancellationToken);
    }

    public async Task<RecordSnapshot> ReadAsync(CancellationToken cancellationToken)
    {
        // Responses may arrive out of order, so only what was known before the request can prove a loss.
        (long Token, TimeSpan Lease) known = Tokens.Highest;
        VersionedContent? found = await Client.ReadAsync(cancellationToken);
        ElectionRecord? record = found is null ? null : Parse(found.Content);
        if (record is not null) Tokens.Add(record.Token, record.UsualLease);

        TimeSpan duration = record?.Lease ?? TimeSpan.Zero;
        bool isLost = (record?.Token ?? 0) < known.Token;
        if (isLost && Tokens.IsNewLoss(known.Token))
        {
            _context.Log.RecordLost(_context.Name, Client.Name, known.Token);
            StoreLosses.Report(_context, "the lease");
        }

        // The leader whose write was lost does not know it yet.
        bool mayBeHeld = HasFoundLoss = isLost || (record is null && WaitsIfMissing);
        if (mayBeHeld) duration = duration.AtLeast(known.Lease).AtLeast(_context.Options.LeaseDuration);
        object state = (found?.Version, record?.Write);
        TimeSpan remaining = _timer.Observe(state, duration);
        if (!mayBeHeld && record?.Holder is not null) remaining = remaining.AtMost(HolderTimer.Observe(state, duration));
        RecordSnapshot snapshot = new(record, found?.Version, remaining);
        if (_context.IsInBurst && BatchesRequests) _readAsFree = record?.Holder is null && !mayBeHeld ? snapshot : null;
        return snapshot;
    }

    public TimeSpan CountLossFrom(long since) => _timer.Backdate(since);

    public ILeaseWatch<RecordSnapshot> CreateWatch() =>
        new RecordWatch(_context, Client, _settings.PollInterval, _disposed.Token);

    public ILease<RecordSnapshot> CreateLease() => new RecordLease(_context, this, Tokens);

    public async Task<bool> TryDeposeAsync(RecordSnapshot snapshot, CancellationToken cancellationToken)
    {
        ElectionRecord free = ElectionRecord.Free(_context.Name, snapshot.Record!.Token, _context.Runtime.NewGuid());
        return await Client.TryWriteAsync(free.ToBytes(), snapshot.Version, cancellationToken) is not null
            || (await ReadAsync(cancellationToken)).Record?.Campaign != snapshot.Record.Campaign;
    }

    public IVersionedObject OpenRecord(string key)
    {
        IVersionedObject adapter = Open(StoreRecord.NameOf(_context.Name, key));
        RecordClient client = new(adapter, _settings.TimeoutsOf(_context), _context.Runtime, _disposed.Token);
        return new StoreRecord(client, key, _settings.PollInterval, _context.Runtime);
    }

    public void Dispose()
    {
        _ = _context.Runtime.CancelAsync(_disposed);
        (_adapter as IDisposable)?.Dispose();
    }

    /// <summary>
    /// Compares this machine's date with the backend's, unless they are known to agree. With a token from next year, the fences would
    /// refuse all others after the store's next loss of data.
    /// </summary>
    private async Task CheckDateAsync(CancellationToken cancellationToken)
    {
        if (Server is not { } server || !CheckedTime.AppliesTo(_context) || _checks.HasNoClock) return;
        if (_date.Compare() is { IsWrong: false }) return;
        _checks.HasNoClock = await _date.MeasureAsync("the backend", server, cancellationToken) is null;
    }

    private IVersionedObject Open(string name) => _records(name) ?? throw new InvalidOperationException(
        $"Election '{_context.Name}': the function that opens records returned null for '{name}'.");

    private ElectionRecord Parse(ReadOnlyMemory<byte> content) =>
        ElectionRecord.Parse(content, _context.Name, out (string Text, string Advice) problem) ?? throw Client.Unfit(
            $"the content {problem.Text}, so the election '{_context.Name}' leaves it unchanged; {problem.Advice}");
}
