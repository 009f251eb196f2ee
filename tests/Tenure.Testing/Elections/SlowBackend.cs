using Tenure.Contract;

namespace Tenure.Testing.Elections;

/// <summary>An election with the default lease and timeouts, on a backend that is slow or partly silent.</summary>
public static class SlowBackend
{
    private static readonly TimeSpan Lease = new LeaderElectionOptions().LeaseDuration;

    /// <summary>Each response takes a share of the lease.</summary>
    /// <param name="coordinator">It must set no timeout.</param>
    /// <param name="isSlowFromStart">Otherwise the backend becomes slow under its leader.</param>
    /// <param name="share">How many responses fit into the lease.</param>
    public static async Task KeepsItsLeaderAsync(IRemoteCoordinator coordinator, bool isSlowFromStart, int share = 3)
    {
        using Relay way = new(coordinator.Port) { Delay = isSlowFromStart ? Lease / share : TimeSpan.Zero };
        using LeaderElection candidate = coordinator.CreateCandidate($"slow-{Guid.NewGuid():n}", new() { CandidateId = "a" }, way.Port);
        await using Leadership leadership = await candidate.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);
        if (!isSlowFromStart) await RenewedAsync(leadership);

        way.Delay = Lease / share;
        for (int renewal = 0; renewal < 8; renewal++) await RenewedAsync(leadership);
        way.Delay = TimeSpan.Zero;
    }

    /// <summary>Three relays stand in for three servers, and the one that gets the renewals falls silent.</summary>
    /// <param name="create">Creates a candidate of an election for the servers at these addresses.</param>
    public static async Task SurvivesSilentServerAsync(int port, Func<string, string[], LeaderElection> create)
    {
        using Relay first = new(port), second = new(port), third = new(port);
        Relay[] ways = [first, second, third];
        using LeaderElection candidate = create($"silent-{Guid.NewGuid():n}", [.. ways.Select(way => $"127.0.0.1:{way.Port}")]);
        await using Leadership leadership = await candidate.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);
        await RenewedAsync(leadership);

        ways.MaxBy(way => way.Questions)!.HoldAll();

        for (int renewal = 0; renewal < 3; renewal++) await RenewedAsync(leadership);
    }

    private static async Task RenewedAsync(Leadership leadership)
    {
        TimeSpan before, after = leadership.Remaining;
        do
        {
            before = after;
            await Task.Delay(TimeSpan.FromMilliseconds(50));
            after = leadership.Remaining;
            if (leadership.LossReason is { } reason) throw new InvalidOperationException($"The leadership has ended: {reason}.");
        }
        while (after <= before);
    }
}
