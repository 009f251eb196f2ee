namespace Tenure.Cli.Doctor;

/// <summary>
/// Knows whether a cluster gave a number to a lease, also after that lease has ended. etcd makes these numbers of three parts:
/// the last bits of the id of the member that got the request, the time at which that member had started, and a counter.
/// </summary>
internal static class LeaseIds
{
    private const int CounterBits = 8;
    private const int TimeBits = 40;

    /// <summary>The highest bit is always zero.</summary>
    private const ulong MemberBits = 0x7FFF;

    /// <summary>Members start again more often than this, and a later time is not one of theirs.</summary>
    private static readonly TimeSpan Oldest = TimeSpan.FromDays(5 * 365);

    public static bool Has(ClusterSnapshot seen, long id) =>
        seen.Leases.Value?.Ids.Contains(id) == true || seen.Members.Any(member => IsBy(member.View.Id, id, seen.Now));

    private static bool IsBy(ulong member, long id, DateTimeOffset now)
    {
        long age = (now.ToUnixTimeMilliseconds() - (id >> CounterBits)) & ((1L << TimeBits) - 1);
        return (ulong)id >> (CounterBits + TimeBits) == (member & MemberBits) && age < Oldest.TotalMilliseconds;
    }
}
