using Google.Protobuf;
using Google.Protobuf.Collections;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>
/// What may differ between the responses of two servers, and why. All else must be the same, field by field. This is the
/// only place where a comparison leaves something out. What the random programs do not even ask is in the summary of
/// <see cref="RandomRequests"/>, and the manual says it to users. <see cref="ContestRequests"/> makes up for the one
/// write that only Tenure makes.
/// </summary>
internal static class AllowedDifferences
{
    /// <summary>Each takes out of a message of its type what may differ.</summary>
    private static readonly Dictionary<Type, Action<IMessage>> Rules = new()
    {
        // The clocks of two servers tick apart. That there is time left is what counts. Attached keys come in no fixed order.
        [typeof(LeaseTimeToLiveResponse)] = Rule<LeaseTimeToLiveResponse>(lease =>
        {
            lease.TTL = Math.Sign(lease.TTL);
            Sort(lease.Keys, (a, b) => a.Span.SequenceCompareTo(b.Span));
        }),
        // Leases come in no fixed order.
        [typeof(LeaseLeasesResponse)] = Rule<LeaseLeasesResponse>(list => Sort(list.Leases, (a, b) => a.ID.CompareTo(b.ID))),
        // Each server has an id, a version, a log and a file of its own.
        [typeof(StatusResponse)] = Rule<StatusResponse>(status =>
        {
            (status.Version, status.DbSize, status.DbSizeInUse) = ("", 0, 0);
            // etcd has these since 3.6.
            (status.StorageVersion, status.DbSizeQuota, status.DowngradeInfo) = ("", 0, null);
            (status.RaftIndex, status.RaftTerm, status.RaftAppliedIndex) = (0, 0, 0);
            status.Leader = Math.Min(status.Leader, 1);
        }),
        // etcd 3.4 gives this response no header.
        [typeof(AlarmResponse)] = Rule<AlarmResponse>(alarms => alarms.Header = null),
        // Members have ids and ports of their own.
        [typeof(MemberListResponse)] = Rule<MemberListResponse>(list =>
        {
            foreach (Member member in list.Members)
            {
                member.ID = 0;
                member.PeerURLs.Clear();
                member.ClientURLs.Clear();
            }
        }),
    };

    /// <summary>Takes out of a response what may differ.</summary>
    public static T Without<T>(T message)
        where T : class, IMessage
    {
        // The outer header names the cluster, the member and its term. Those inside a transaction's response must not.
        if (message.Descriptor.FindFieldByNumber(1)?.Accessor.GetValue(message) is ResponseHeader header)
            (header.ClusterId, header.MemberId, header.RaftTerm) = (0, 0, 0);
        if (Rules.TryGetValue(message.GetType(), out Action<IMessage>? rule)) rule(message);
        return message;
    }

    /// <summary>
    /// Takes out of a change what may differ: a server looks the previous version up when it sends the change, and a
    /// compaction can be faster.
    /// </summary>
    public static Event Without(Event change, long compacted)
    {
        if (change.Kv.ModRevision <= compacted) change.PrevKv = null;
        return change;
    }

    /// <summary>A response as text, without what may differ.</summary>
    public static string Show(IMessage message)
    {
        Without(message);
        // Fields that our message types do not know have no place in the text, so the bytes stand beside it.
        return $"{message} {Convert.ToHexString(message.ToByteArray())}";
    }

    private static Action<IMessage> Rule<T>(Action<T> rule)
        where T : class, IMessage =>
        message => rule((T)message);

    private static void Sort<T>(RepeatedField<T> field, Comparison<T> comparison)
    {
        List<T> sorted = [.. field];
        sorted.Sort(comparison);
        field.Clear();
        field.AddRange(sorted);
    }
}
