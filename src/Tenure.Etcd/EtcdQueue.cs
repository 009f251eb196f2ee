using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>The result of a search among the keys of an election.</summary>
/// <param name="Candidate">The first candidate's key; null if there is none.</param>
/// <param name="Offset">The highest <see cref="TokenOffset"/> that the search passed on its way.</param>
internal sealed record EtcdQueue(KeyValue? Candidate, long Offset)
{
    private const int MaxPageSize = 1024;

    /// <summary>The candidate as the leader. This needs a search that began at the oldest key.</summary>
    public LeaderInfo? Leader =>
        Candidate is null ? null : new LeaderInfo(Candidate.Value.ToStringUtf8(), Candidate.CreateRevision + Offset);

    /// <summary>
    /// Finds the first candidate in the order of the query. Other keys have the election's prefix too, so this may take
    /// several pages. The pages need not be of one revision: no key is ever created among those that were passed.
    /// </summary>
    /// <param name="election">The election's name.</param>
    /// <param name="query">A query of <see cref="EtcdElectionKeys"/>.</param>
    /// <param name="read">Reads a page.</param>
    /// <param name="page">The response to the query, if the caller already has it.</param>
    public static async Task<EtcdQueue> SearchAsync(
        string election, RangeRequest query, Func<RangeRequest, Task<RangeResponse>> read, RangeResponse? page = null)
    {
        long offset = 0;
        for (page ??= await read(query); ; page = await read(query))
        {
            foreach (KeyValue key in page.Kvs)
            {
                if (EtcdElectionKeys.IsCandidate(election, key)) return new EtcdQueue(key, offset);
                offset = Math.Max(offset, EtcdElectionKeys.OffsetOf(election, key));
            }

            if (!page.More || page.Kvs is not [.., var last]) return new EtcdQueue(null, offset);
            query = After(query, last.CreateRevision);
        }
    }

    /// <summary>The next page. The keys of candidates and offsets are each created in a revision of their own.</summary>
    private static RangeRequest After(RangeRequest query, long createRevision)
    {
        RangeRequest next = query.Clone();
        next.Limit = Math.Min(query.Limit * 8, MaxPageSize);
        if (query.SortOrder == RangeRequest.Types.SortOrder.Ascend) next.MinCreateRevision = createRevision + 1;
        else next.MaxCreateRevision = createRevision - 1;
        return next;
    }
}
