using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure.Tests.Elections;

public sealed class TryCampaignTests
{
    [Fact]
    public async Task Of_simultaneous_tries_with_the_same_name_one_wins_and_the_others_do_not_wait_for_a_lease()
    {
        MemoryBackend backend = new() { OnTheWay = new(), Granted = TimeSpan.FromHours(1) };
        LeaderElectionOptions options = new() { CandidateId = "a", LeaseDuration = backend.Granted };
        using LeaderElection election =
            new(new($"try-{Guid.NewGuid():n}", options, ElectionRuntime.Of(null), NullLogger.Instance), backend);
        Task<Leadership?>[] tries = [.. Enumerable.Range(0, 3).Select(_ => election.TryCampaignAsync().AsTask())];

        backend.OnTheWay.SetResult();

        await using Leadership winner =
            (await Task.WhenAll(tries).WaitAsync(Eventually.Deadline)).OfType<Leadership>().ShouldHaveSingleItem();
        backend.Candidates.ShouldBe(1);
    }

    [Fact]
    public async Task A_try_throws_if_the_service_serves_reads_and_refuses_writes()
    {
        MemoryBackend backend = new() { Failure = new LeaderElectionException("read-only", isTransient: true) };
        using LeaderElection election =
            new(new("work", new LeaderElectionOptions(), ElectionRuntime.Of(null), NullLogger.Instance), backend);

        (await Should.ThrowAsync<LeaderElectionException>(election.TryCampaignAsync().AsTask().WaitAsync(Eventually.Deadline))).Message
            .ShouldBe("read-only");
    }

    [Fact]
    public async Task A_backend_that_never_waits_for_the_lease_is_not_called_without_a_pause()
    {
        ManualTime time = new();
        Impatient backend = new();
        TaskCompletionSource pauses = new();
        time.SettingTimer = () =>
        {
            if (backend.Attempts > 20) pauses.TrySetResult();
        };
        using LeaderElection election = LeaderElection.Create("work", backend, new LeaderElectionOptions(), time);
        using CancellationTokenSource over = new();
        Task campaign = election.CampaignAsync(over.Token).AsTask();
        await pauses.Task.WaitAsync(Eventually.Deadline);

        time.Advance(TimeSpan.FromSeconds(10));
        await over.CancelAsync();

        await Should.ThrowAsync<OperationCanceledException>(campaign);
        backend.Attempts.ShouldBeInRange(21, 50);
    }

    private sealed class Impatient : IElectionBackend, IElectionSession
    {
        private int _attempts;

        public int Attempts => Volatile.Read(ref _attempts);

        public IElectionSession OpenSession() => this;

        public async Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Interlocked.Increment(ref _attempts);
            return null;
        }

        public Task ReleaseAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public IAsyncEnumerable<LeaderInfo?> ObserveAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<long?> StandAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task WaitForRemovalAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public void Dispose() { }
    }
}
