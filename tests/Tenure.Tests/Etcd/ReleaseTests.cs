using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Etcd;

namespace Tenure.Tests.Etcd;

/// <summary>What a session says of its lease when the service is out of reach.</summary>
public sealed class ReleaseTests : IDisposable
{
    private readonly StandInChannel _channel = new() { IsReachable = false };
    private readonly EtcdClient _client;
    private readonly EtcdElectionSession _session;

    public ReleaseTests()
    {
        ElectionRuntime runtime = ElectionRuntime.Of(TimeProvider.System);
        _client = new EtcdClient([_channel], TimeSpan.FromMilliseconds(1), runtime, NullLogger.Instance);
        LeaseShare share = new EtcdLeases(_client, runtime, NullLogger.Instance).Join("nightly", TimeSpan.FromSeconds(10));
        ElectionContext context = new("nightly", new LeaderElectionOptions { CandidateId = "me" }, runtime, NullLogger.Instance);
        _session = new EtcdElectionSession(context, _client, share);
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task A_lease_that_was_never_granted_is_not_missed()
    {
        await Should.ThrowAsync<EtcdException>(() => _session.TryAcquireLeaseAsync(CancellationToken.None));

        await _session.ReleaseAsync(CancellationToken.None);
    }

    [Fact]
    public async Task A_lease_that_was_granted_and_cannot_be_given_back_is_reported()
    {
        _channel.IsReachable = true;
        await _session.TryAcquireLeaseAsync(CancellationToken.None);
        _channel.IsReachable = false;

        await Should.ThrowAsync<EtcdException>(() => _session.ReleaseAsync(CancellationToken.None));
    }
}
