using Tenure.Node.Peers;
using Tenure.Store;

namespace Tenure.Node.Leases;

/// <summary>A question of a lease's holder. The leader responds from its own state, so a member that lags delays nobody.</summary>
internal sealed record LeaseQuery(LeaseQuestionKind Kind, LeaseId Lease)
{
    /// <summary>The longest <see cref="Key"/>, because the question travels with the heartbeats.</summary>
    public const int MaxKeyLength = 1024;

    /// <summary>The caller that the leader must check; null if the requesting member has done so.</summary>
    public Caller? Caller { get; init; }

    /// <summary>The key of <see cref="LeaseQuestionKind.KeyExists"/>.</summary>
    public Bytes Key { get; init; }

    /// <summary>Returns why the reader of this root may not put the question, or null.</summary>
    public StoreError? RefusalBy(StoreRoot root) => Kind switch
    {
        LeaseQuestionKind.KeepAlive => root.RefuseLease(Lease),
        LeaseQuestionKind.KeyExists => root.Rights.RefuseRead(KeyRange.Single(Key)),
        _ => root.Rights.RefuseUnauthenticated(),
    };
}

/// <param name="Found">Null if the lease or the key does not exist. A key has no times.</param>
/// <param name="Revision">The revision of the state that has decided.</param>
internal readonly record struct LeaseQueryResult(LeaseResponse? Found, Revision Revision);
