using Tenure.Kubernetes.Api;
using Tenure.Leases;

namespace Tenure.Kubernetes;

/// <summary>Stores an election's lease in a Lease object. Each candidate expires it by its own clock.</summary>
internal sealed class KubernetesLeaseStore : ILeaseStore<LeaseSnapshot>
{
    private readonly ElectionContext _context;
    private readonly ApiClient _client;
    private readonly Leases _leases;
    private readonly LeaseObservation _observation;
    private readonly RenewalStamps _stamps;
    private readonly TimeSpan _pollInterval;

    /// <param name="kubernetes">Valid options.</param>
    public KubernetesLeaseStore(ElectionContext context, KubernetesOptions kubernetes)
    {
        _context = context;
        _client = new ApiClient(context, kubernetes);
        string? chosenName = context.Name == context.Family.Owner ? kubernetes.LeaseName : null;
        string name = chosenName ?? ObjectNames.LeaseOf(context.Name);
        _leases = new Leases(_client, _client.Access.NamespaceOf(kubernetes), name);
        LeaseTimer timer = context.Family.TimerOf(context.Name, context.Options.ClockDrift, context.Runtime.Time);
        _observation = new LeaseObservation(context.Name, context.Options.LeaseDuration, timer, context.Logger);
        _stamps = new RenewalStamps(context.Runtime.Time);
        _pollInterval = kubernetes.PollInterval;
    }

    /// <summary>A Lease has whole seconds. A standby whose watch fails sees the last renewal only at its next poll.</summary>
    public TimeSpan TakeoverDelay => TimeSpan.FromSeconds(1) + _pollInterval;

    public TimeSpan PollInterval => _pollInterval;

    public Task<LeaseSnapshot> BeginAttemptAsync(CancellationToken cancellationToken) => GetAsync(cancellationToken);

    public Task<LeaseSnapshot> ReadAsync(CancellationToken cancellationToken) =>
        _client.Timeouts.RetryAsync(() => GetAsync(cancellationToken));

    public ILeaseWatch<LeaseSnapshot> CreateWatch() => new LeaseWatch(_context, _leases, _observation, _pollInterval);

    public ILease<LeaseSnapshot> CreateLease()
    {
        Candidate candidate = new(_context.Options.CandidateId, _context.Options.StoredLease, _context.Runtime.NewGuid());
        return new KubernetesLease(candidate, _leases, _stamps, _context.Runtime);
    }

    public async Task<bool> TryDeposeAsync(LeaseSnapshot snapshot, CancellationToken cancellationToken) =>
        await _leases.ReplaceAsync(snapshot.Lease!.Freed(_context.Runtime.Time.GetUtcNow()), cancellationToken) is not null;

    public IVersionedObject OpenRecord(string key) => new KubernetesRecord(_leases, key);

    public void Dispose() => _client.Dispose();

    private async Task<LeaseSnapshot> GetAsync(CancellationToken cancellationToken) =>
        _observation.SnapshotOf(await _leases.GetAsync(cancellationToken));
}
