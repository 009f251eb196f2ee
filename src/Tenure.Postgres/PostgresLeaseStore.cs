using Tenure.Leases;
using Tenure.Records;
using Tenure.Takeover;

namespace Tenure.Postgres;

/// <summary>Stores an election's lease in a row. The database's clock decides when it expires.</summary>
internal sealed class PostgresLeaseStore(ElectionContext context, ElectionClient client, PostgresOptions postgres)
    : ILeaseStore<ElectionRow>
{
    private readonly LeaseTimer _lostRow = new(context.Options.ClockDrift, context.Runtime.Time);

    public TableLocator Locator { get; } = new(context.Name, client, context.OncePerFamily(context.Logger));

    /// <summary>The candidate continues from the highest token that it has seen if the row is lost.</summary>
    public TokenHistory Tokens => field ??= context.Family.TokensOf(context.Name, context.Runtime.Time);

    /// <summary>The election's notification channel. It is known after the first read.</summary>
    public string Channel => Locator.Table.Channel(context.Name);

    public PostgresErrors Errors => client.Errors(Locator.Table);

    public bool ExpiresLeases => true;

    public bool BatchesRequests => true;

    public TimeSpan PollInterval => postgres.PollInterval;

    /// <summary>An absent server must not hold up a shutdown for several timeouts.</summary>
    public TimeSpan ReleaseTime => client.Timeouts.Usual * 3;

    public IServerProbe Server => new ServerProbe(client, postgres);

    public AdmissionQueue Admission => client.Admission;

    public Func<CancellationToken, Task<long>> ReadLastTokenAsync => async ended => (await ReadAsync(ended)).Token ?? 0;

    /// <summary>It renews a lease that nobody has.</summary>
    public Func<CancellationToken, Task> CheckLeasesAsync => async cancellationToken =>
    {
        await Locator.LocateAsync(cancellationToken);
        await CreateLease().RenewAsync(cancellationToken);
    };

    /// <summary>The take checks the row itself. So even a standby finds out at once if it may not write.</summary>
    public Task<ElectionRow> BeginAttemptAsync(CancellationToken cancellationToken)
    {
        _lostRow.Reset();
        return Task.FromResult(ElectionRow.Free);
    }

    /// <summary>Reads the row, and creates nothing.</summary>
    public async Task<ElectionRow> ReadAsync(CancellationToken cancellationToken)
    {
        ElectionTable table = await Locator.LocateAsync(cancellationToken);
        long known = Tokens.Highest.Token;
        ElectionRow? row = await Locator.ReadRowAsync(table, cancellationToken);
        if (known > 0 && (row?.Token ?? 0) < known && Tokens.IsNewLoss(known))
        {
            context.Logger.RowLost(context.Name, table.QuotedName, known);
            StoreLosses.Report(context, "the lease");
        }

        // The holder of a row that was deleted may not know it yet, so a standby waits for one lease.
        if (row is null) return ElectionRow.Missing(_lostRow.Observe(state: this, context.Options.LeaseDuration));
        if (row.IsUsable) Tokens.Add(row.Token!.Value);
        _lostRow.Reset();
        return row;
    }

    public ILeaseWatch<ElectionRow> CreateWatch() => new ElectionWatch(this, client, postgres.PollInterval);

    public ILease<ElectionRow> CreateLease() => LeaseOf(LeaseIds.Create(context));

    public async Task<bool> TryDeposeAsync(ElectionRow snapshot, CancellationToken cancellationToken)
    {
        await LeaseOf(snapshot.LeaseId ?? throw Errors.WithoutLease(context.Name)).FreeAsync(cancellationToken);
        return true;
    }

    public IVersionedObject OpenRecord(string key) => new PostgresRecord(client, postgres, context.Name, key);

    public void Dispose() => client.Dispose();

    private PostgresLease LeaseOf(Guid id) => new(context, id, this, client);
}
