using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Etcd;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Etcd;

/// <summary>A cluster that responds, and refuses to tell of changes.</summary>
public sealed class RefusedWatchTests
{
    [Fact]
    public async Task Whoever_waits_for_a_change_asks_again_after_a_pause()
    {
        ManualTime time = new();
        ElectionRuntime runtime = ElectionRuntime.Of(time);
        StandInChannel etcd = new() { Snapshots = 5 };
        using EtcdClient client = new([etcd], TimeSpan.FromSeconds(1), runtime, NullLogger.Instance);
        LeaseShare share = new EtcdLeases(client, runtime, NullLogger.Instance).Join("nightly", TimeSpan.FromSeconds(10));
        ElectionContext context = new("nightly", new LeaderElectionOptions { CandidateId = "me" }, runtime, NullLogger.Instance);
        EtcdElectionSession session = new(context, client, share);

        // The stand-in responses at once, so whoever does not pause has seen it all when this returns.
        Task removed = session.WaitForRemovalAsync(CancellationToken.None);

        etcd.Calls.ShouldBeEmpty();
        await Eventually.IsTrueAsync("the key is found to be gone", () =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return removed.IsCompleted;
        });
        await removed;
    }
}
