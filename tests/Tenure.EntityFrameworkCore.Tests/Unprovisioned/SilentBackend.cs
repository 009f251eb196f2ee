namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Each campaign wins at once, and the former leader is not told. So it is like one that was paused with its clock.</summary>
internal sealed class SilentBackend : IElectionBackend, IElectionSession, ILeadershipOwner
{
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(5);

    private long _number;
    private int _reads;

    public int Reads => _reads;

    /// <summary>Delays the response to the next read of the leader.</summary>
    public Func<Task>? AfterRead { get; set; }

    public async Task<Leadership> WinAsync(string election) =>
        await LeaderElection.Create(election, this, new() { CandidateId = "a", LeaseDuration = Lease, WarmUp = false }).CampaignAsync();

    /// <summary>Returns the leadership of a partition, which has no lease of its own.</summary>
    public Leadership Under(Leadership seat, string scope) => new(this, FencingToken.Create(scope, seat.Token.Number, "a"), seat);

    public async Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _reads);
        LeaderInfo leader = new("a", Interlocked.Read(ref _number));
        Func<Task>? pause = AfterRead;
        AfterRead = null;
        if (pause is not null) await pause();
        return leader;
    }

    public IElectionSession OpenSession() => this;

    public IAsyncEnumerable<LeaderInfo?> ObserveAsync(CancellationToken cancellationToken) => AsyncEnumerable.Empty<LeaderInfo?>();

    public Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken) => Task.FromResult<LeaseGrant?>(Lease);

    public Task<long?> StandAsync(CancellationToken cancellationToken) => Task.FromResult<long?>(Interlocked.Increment(ref _number));

    public Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken) => Task.FromResult<LeaseGrant>(Lease);

    public Task WaitForRemovalAsync(CancellationToken cancellationToken) => Task.Delay(Timeout.Infinite, cancellationToken);

    public Task ReleaseAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task ResignAsync(Leadership leadership) => Task.CompletedTask;

    public void Wake()
    {
    }

    public void HandOver()
    {
    }

    public void Stall(TimeSpan timeout)
    {
    }

    public void Dispose()
    {
    }
}
