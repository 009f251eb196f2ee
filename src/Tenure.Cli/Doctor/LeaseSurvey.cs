using System.Collections.Concurrent;
using Tenure.Cli.Clients;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Doctor;

/// <summary>Counts the leases, and requests the durations of some.</summary>
/// <param name="member">Any member. It knows all leases.</param>
/// <param name="leader">The cluster's leader, which alone knows the durations. Null if nobody leads.</param>
internal sealed class LeaseSurvey(MemberClient member, MemberClient? leader)
{
    /// <summary>Each duration is a request of its own.</summary>
    public const int MaxDurations = 200;

    private const int AtOnce = 8;

    /// <param name="keys">The keys, to begin with the leases of elections. Null if they are unknown.</param>
    public async Task<LeaseSnapshot> ReadAsync(KeySnapshot? keys, CancellationToken cancellationToken)
    {
        LeaseLeasesResponse all = await member.CallAsync(
            EtcdMethods.LeaseLeases, new LeaseLeasesRequest(), LeaseLeasesResponse.Parser, cancellationToken);
        ConcurrentDictionary<long, TimeSpan> durations = [];
        LeaseSnapshot snapshot = new(all.Leases.Count, durations) { Ids = all.Leases.Select(lease => lease.ID).ToHashSet() };
        if (leader is null) return snapshot;

        IEnumerable<long> leading = FoundElection.Among(keys?.First ?? [], snapshot.Ids.Contains)
            .Select(election => election.Leader.Lease).Where(lease => lease != 0);
        ParallelOptions together = new() { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(leading.Concat(snapshot.Ids).Distinct().Take(MaxDurations), together, async (id, end) =>
        {
            LeaseTimeToLiveRequest question = new() { ID = id };
            LeaseTimeToLiveResponse lease =
                await leader.CallAsync(EtcdMethods.LeaseTimeToLive, question, LeaseTimeToLiveResponse.Parser, end);
            if (lease.TTL >= 0 && lease.GrantedTTL > 0) durations[id] = TimeSpan.FromSeconds(lease.GrantedTTL);
        });
        return snapshot;
    }
}
