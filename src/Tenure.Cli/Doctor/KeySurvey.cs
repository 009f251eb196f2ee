using Google.Protobuf;
using Tenure.Cli.Clients;
using Tenure.Cli.Output;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Cli.Doctor;

/// <summary>Reads keys without their values, from one member only.</summary>
/// <param name="member">The member.</param>
/// <param name="status">Its status, for the size of its data.</param>
internal sealed class KeySurvey(MemberClient member, StatusResponse status)
{
    /// <summary>How many keys are searched for elections.</summary>
    public const int MaxKeys = 10_000;

    /// <summary>
    /// To find the keys with the most writes, the member reads all keys with their values, and keeps them in memory
    /// until it has sorted them. So we request this only up to these limits.
    /// </summary>
    public const long MaxSortedKeys = 100_000;

    /// <inheritdoc cref="MaxSortedKeys"/>
    public const long MaxSortedBytes = 64 << 20;

    private const int Named = 5;

    /// <summary>In etcd, a range from and to this key contains all keys.</summary>
    private static readonly ByteString All = ByteString.CopyFrom(0);

    public async Task<KeySnapshot> ReadAsync(CancellationToken cancellationToken)
    {
        // Records are no candidates, and those of a large job set would use up the limit.
        ByteString recordsStart = ByteString.CopyFromUtf8(RecordKey.Prefix);
        ByteString recordsEnd = ByteString.CopyFromUtf8(RecordKey.End);
        RangeResponse before = await ReadPageAsync(All, recordsStart, MaxKeys, cancellationToken);
        RangeResponse records = await ReadPageAsync(recordsStart, recordsEnd, limit: 0, cancellationToken);
        RangeResponse after = await ReadPageAsync(recordsEnd, All, MaxKeys - before.Kvs.Count, cancellationToken);
        long count = before.Count + after.Count;
        long total = count + records.Count;
        KeyValue[] first = [.. before.Kvs, .. after.Kvs];
        if (total > MaxSortedKeys)
            return Unsorted($"there are {total} keys; sorting more than {MaxSortedKeys} would be a load for the member");
        if (status.DbSizeInUse > MaxSortedBytes)
            return Unsorted($"there are {Figures.Size(status.DbSizeInUse)} of data; "
                + $"reading more than {Figures.Size(MaxSortedBytes)} would be a load for the member");
        RangeRequest question = new()
        {
            Key = All,
            RangeEnd = All,
            SortTarget = RangeRequest.Types.SortTarget.Version,
            SortOrder = RangeRequest.Types.SortOrder.Descend,
            Limit = Named,
            KeysOnly = true,
            Serializable = true,
        };
        RangeResponse sorted = await member.RangeAsync(question, cancellationToken);
        return new KeySnapshot(count, first, Reading<IReadOnlyList<KeyValue>>.Found(sorted.Kvs), WritesPerSecond: 0);

        KeySnapshot Unsorted(string reason) =>
            new(count, first, Reading<IReadOnlyList<KeyValue>>.Missing(reason), WritesPerSecond: 0);
    }

    /// <summary>Reads the most-written key again, to see how fast it is written.</summary>
    /// <param name="since">The time since the first read.</param>
    public async Task<KeySnapshot> AgainAsync(KeySnapshot before, TimeSpan since, CancellationToken cancellationToken)
    {
        if (before.HotKeys.Value is not [var hottest, ..]) return before;
        RangeResponse now = await member.RangeAsync(
            new RangeRequest { Key = hottest.Key, KeysOnly = true, Serializable = true }, cancellationToken);
        return now.Kvs is [var same] && same.CreateRevision == hottest.CreateRevision
            ? before with { WritesPerSecond = (same.Version - hottest.Version) / since.TotalSeconds }
            : before;
    }

    private Task<RangeResponse> ReadPageAsync(
        ByteString start, ByteString end, int limit, CancellationToken cancellationToken)
    {
        RangeRequest page = new() { Key = start, RangeEnd = end, Limit = limit, KeysOnly = true, Serializable = true };
        page.CountOnly = limit == 0;
        // etcd 3.7 serves this from its index, which knows no leases, unless it needs the values. Without an order, it
        // sorts only this page.
        page.SortTarget = RangeRequest.Types.SortTarget.Value;
        return member.RangeAsync(page, cancellationToken);
    }
}
