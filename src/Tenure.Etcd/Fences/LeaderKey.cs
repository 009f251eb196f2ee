using Google.Protobuf;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>The leader's key in an election, or the key of a partition's fence, as the cluster last showed it.</summary>
/// <param name="token">The leader's token.</param>
/// <param name="key">The key.</param>
/// <param name="createRevision">The key's create revision. It is the token's number, unless the tokens were lifted.</param>
/// <param name="version">How many times the key was written since it was created.</param>
internal sealed class LeaderKey(FencingToken token, ByteString key, long createRevision, long version)
{
    public FencingToken Token => token;

    public long CreateRevision => createRevision;

    public long Version => version;

    /// <summary>
    /// Whether a request was sent with this version and has had no response. The cluster may still carry it out.
    /// </summary>
    public bool IsInDoubt { get; set; }

    /// <summary>
    /// The fence: the key must still exist. A key that was created again has another create revision. The version
    /// refuses requests from before <see cref="NextVersion"/>.
    /// </summary>
    public IEnumerable<Compare> Conditions =>
    [
        new Compare { Key = key, Target = Compare.Types.CompareTarget.Create, CreateRevision = createRevision },
        new Compare { Key = key, Target = Compare.Types.CompareTarget.Version, Version = version },
    ];

    /// <summary>Writes the key as it is, which changes only its version.</summary>
    public RequestOp NextVersion => new() { RequestPut = new PutRequest { Key = key, IgnoreValue = true, IgnoreLease = true } };
}
