using Tenure.Contract;

namespace Tenure.Consul.Tests;

/// <summary>The contract of elections, kept by Debian's Consul.</summary>
public sealed class ConsulElectionTests(SharedConsul shared) : RemoteElectionContract, IClassFixture<SharedConsul>
{
    protected override int Losses => TestRun.Choose(30, base.Losses);

    /// <summary>
    /// Consul tells all who wait that the lock is free, and each asks what has become of it, and then waits with one
    /// more question.
    /// </summary>
    protected override double QuestionsPerWaiting => 3;

    /// <summary>Consul keeps a session for up to twice its time.</summary>
    protected override TimeSpan MaxTakeoverTime(TimeSpan lease) => base.MaxTakeoverTime(lease) + lease;

    protected override async Task<IRemoteCoordinator> SharedAsync() => new ConsulCoordinator(await shared.Server);

    protected override async Task<IRemoteCoordinator> StartAsync() => new ConsulCoordinator(await ConsulServer.StartAsync());
}
