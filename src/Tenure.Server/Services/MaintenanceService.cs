using Google.Protobuf;
using Tenure.Node;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Server.Grpc;
using Tenure.Server.Maintenance;
using Tenure.Server.Responses;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Services;

/// <summary>Responds to an operator's requests to this member.</summary>
/// <param name="quota">The quota of this member; null in a process without one.</param>
internal sealed class MaintenanceService(
    IClusterNode node, Proposals proposals, ResponseHeaders headers, SpaceQuota? quota, ScanRunner scans)
{
    /// <summary>
    /// A part of a backup may end with the largest value. It is in the writer's buffer, which doubles, and in a copy.
    /// </summary>
    private const int SnapshotBytes = 5 << 20;

    /// <summary>etcd's server panics.</summary>
    private static GrpcStatus UnknownAlarm => new(GrpcStatusCode.InvalidArgument, "etcdserver: there is no such alarm");

    /// <summary>Lists alarms, raises one or ends one. As in etcd, all of it needs a quorum.</summary>
    public async ValueTask<GrpcReply<AlarmResponse>> AlarmAsync(AlarmRequest request, CancellationToken cancellationToken)
    {
        if (!Enum.IsDefined(request.Alarm)) return UnknownAlarm;
        AlarmKind kind = (AlarmKind)request.Alarm;
        if (request.Action is not (AlarmRequest.Types.AlarmAction.Activate or AlarmRequest.Types.AlarmAction.Deactivate))
        {
            StoreRoot root = await node.ReadAsync(cancellationToken);
            return CreateResponse(root.Revision, root.Alarms.All.Where(alarm => kind is AlarmKind.None || alarm.Kind == kind));
        }

        AlarmCommand command = new(new Alarm(request.MemberID, kind), Raises: request.Action == AlarmRequest.Types.AlarmAction.Activate);
        return (await proposals.RunAsync<AlarmResult>(command, cancellationToken))
            .As(result => CreateResponse(result.Revision, result.Changed is { } changed ? [changed] : []));
    }

    public ValueTask<GrpcReply<StatusResponse>> StatusAsync(StatusRequest request, CancellationToken cancellationToken)
    {
        NodeStatus status = node.Status;
        StoreRoot root = node.Root;
        StatusResponse response = new()
        {
            Header = headers.At(root.Revision),
            Version = ApiVersion.Server,
            StorageVersion = ApiVersion.Cluster,
            // etcdctl 3.6 divides by the size.
            DbSize = Math.Max(root.Size, 1),
            DbSizeInUse = Math.Max(root.Size, 1),
            DbSizeQuota = quota?.Bytes ?? 0,
            DowngradeInfo = new DowngradeInfo(),
            Leader = status.Leader.Value,
            RaftIndex = status.Commit.Value,
            RaftTerm = status.Term.Value,
            RaftAppliedIndex = status.Applied.Value,
            IsLearner = node.Members.Any(member => member.Id == status.Member && member.IsLearner),
        };
        response.Errors.Add(ConditionText.Of(status.Condition).Select(text => text.StatusError));
        response.Errors.Add(root.Alarms.All.Select(alarm => $"memberID:{alarm.Member} alarm:{AlarmNames.Of(alarm.Kind)} "));
        return ValueTask.FromResult<GrpcReply<StatusResponse>>(response);
    }

    public async ValueTask<GrpcReply<MoveLeaderResponse>> MoveLeaderAsync(MoveLeaderRequest request, CancellationToken cancellationToken)
    {
        await node.MoveLeaderAsync(new NodeId(request.TargetID), cancellationToken);
        return new MoveLeaderResponse();
    }

    public async ValueTask<GrpcReply<DefragmentResponse>> DefragmentAsync(DefragmentRequest request, CancellationToken cancellationToken)
    {
        await node.DefragmentAsync(cancellationToken);
        return new DefragmentResponse();
    }

    /// <summary>Returns a digest of everything, which is equal on members that have applied the same entries.</summary>
    public async ValueTask<GrpcReply<HashResponse>> HashAsync(HashRequest request, CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadOrFallBackAsync(cancellationToken);
        return new HashResponse
        {
            Header = headers.At(root.Revision),
            Hash = (uint)await scans.RunAsync(isCostly: true, root.Hash, cancellationToken),
        };
    }

    /// <summary>Returns a digest of the keys at a revision, for a comparison of members.</summary>
    public async ValueTask<GrpcReply<HashKVResponse>> HashKvAsync(HashKVRequest request, CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadOrFallBackAsync(cancellationToken);
        Revision revision = request.Revision > 0 ? new Revision(request.Revision) : root.Revision;
        if (revision > root.Revision) return EtcdErrors.FutureRevision;
        if (revision < root.CompactRevision) return EtcdErrors.Compacted;
        return new HashKVResponse
        {
            Header = headers.At(root.Revision),
            Hash = await scans.RunAsync(isCostly: true, () => root.HashKeys(revision), cancellationToken),
            CompactRevision = root.CompactRevision.Value,
            HashRevision = revision.Value,
        };
    }

    /// <summary>Sends a backup. A member that has lost its quorum sends what it has.</summary>
    public async ValueTask<GrpcStatus> SnapshotAsync(
        SnapshotRequest request, ResponseStream<SnapshotResponse> responses, CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadOrFallBackAsync(cancellationToken);
        ResponseHeader header = headers.At(root.Revision);
        await responses.BeginSeriesAsync(SnapshotBytes, cancellationToken);
        long remaining = await scans.RunAsync(isCostly: true, () => BackupFile.LengthOf(root), cancellationToken);
        foreach (byte[] part in BackupFile.Parts(new BackupHeader(header.ClusterId, root.Revision, IsFinal: false), root))
        {
            // The digest comes last, and does not count.
            remaining = Math.Max(remaining - part.Length, 0);
            SnapshotResponse response = new()
            {
                Header = header,
                RemainingBytes = (ulong)remaining,
                Blob = UnsafeByteOperations.UnsafeWrap(part),
            };
            await responses.WriteAsync(response, cancellationToken);
            await Turns.Messages;
        }

        return GrpcStatus.Ok;
    }

    /// <summary>
    /// Refuses every version: what is stored does not depend on the version of etcd's API, so there is nothing to prepare. As
    /// in etcd, ending a preparation that was never begun succeeds.
    /// </summary>
    public ValueTask<GrpcReply<DowngradeResponse>> DowngradeAsync(DowngradeRequest request, CancellationToken cancellationToken)
    {
        if (request.Action == DowngradeRequest.Types.DowngradeAction.Cancel)
            return ValueTask.FromResult<GrpcReply<DowngradeResponse>>(
                new DowngradeResponse { Header = headers.At(node.Root.Revision), Version = ApiVersion.Cluster[..^2] });
        return ValueTask.FromResult<GrpcReply<DowngradeResponse>>(
            Version.TryParse(request.Version, out _) ? EtcdErrors.InvalidDowngradeTarget : EtcdErrors.WrongDowngradeVersion);
    }

    private AlarmResponse CreateResponse(Revision revision, IEnumerable<Alarm> alarms) => new()
    {
        Header = headers.At(revision),
        Alarms = { alarms.Select(alarm => new AlarmMember { MemberID = alarm.Member, Alarm = (AlarmType)alarm.Kind }) },
    };
}
