using Tenure.Node;
using Tenure.Server.Grpc;
using Tenure.Server.Responses;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Mapping;

/// <summary>Converts the store's errors and the node's failures into etcd's errors.</summary>
internal static class Failures
{
    public static GrpcStatus ToStatus(StoreError error) => error switch
    {
        StoreError.KeyNotProvided => EtcdErrors.EmptyKey,
        StoreError.ValueProvided => EtcdErrors.ValueProvided,
        StoreError.LeaseProvided => EtcdErrors.LeaseProvided,
        StoreError.KeyNotFound => EtcdErrors.KeyNotFound,
        StoreError.DuplicateKey => EtcdErrors.DuplicateKey,
        StoreError.TooManyOperations => EtcdErrors.TooManyOperations,
        StoreError.FutureRevision => EtcdErrors.FutureRevision,
        StoreError.Compacted => EtcdErrors.Compacted,
        StoreError.LeaseNotFound => EtcdErrors.LeaseNotFound,
        StoreError.LeaseExists => EtcdErrors.LeaseExists,
        StoreError.LeaseTtlTooLarge => EtcdErrors.LeaseTtlTooLarge,
        StoreError.NoSpace => EtcdErrors.NoSpace,
        StoreError.Corrupt => EtcdErrors.Corrupt,
        StoreError.CallerNeeded or StoreError.UserEmpty => EtcdErrors.UserEmpty,
        StoreError.InvalidToken => EtcdErrors.InvalidAuthToken,
        StoreError.PermissionDenied => EtcdErrors.PermissionDenied,
        StoreError.UserNotFound => EtcdErrors.UserNotFound,
        StoreError.UserExists => EtcdErrors.UserExists,
        StoreError.RoleEmpty => EtcdErrors.RoleEmpty,
        StoreError.RoleNotFound => EtcdErrors.RoleNotFound,
        StoreError.RoleExists => EtcdErrors.RoleExists,
        StoreError.RoleNotGranted => EtcdErrors.RoleNotGranted,
        StoreError.PermissionNotGranted => EtcdErrors.PermissionNotGranted,
        StoreError.InvalidAccess => EtcdErrors.InvalidAuthManagement,
        StoreError.RootUserMissing => EtcdErrors.RootUserMissing,
        StoreError.RootRoleMissing => EtcdErrors.RootRoleMissing,
        StoreError.NameTooLong => EtcdErrors.AuthNameTooLong,
        StoreError.TooManyNames => EtcdErrors.TooManyAuthNames,
        _ => throw new InvariantException($"The store's error {error} has no etcd error."),
    };

    /// <summary>Returns the status for an exception of a handler; null if the exception is not expected.</summary>
    public static GrpcStatus? ToStatus(Exception thrown) => thrown switch
    {
        NodeException node => ToStatus(node.Failure),
        MessageTooLongException tooLong => new(GrpcStatusCode.ResourceExhausted, tooLong.Message),
        AccessException access => ToStatus(access.Error),
        CallEndedException ended => ended.Status,
        _ => null,
    };

    private static GrpcStatus ToStatus(NodeFailure failure) => failure switch
    {
        NodeFailure.TimedOut => EtcdErrors.TimedOut,
        NodeFailure.TooManyRequests => EtcdErrors.TooManyRequests,
        NodeFailure.NotLeader => EtcdErrors.NotLeader,
        NodeFailure.BadTransferee => EtcdErrors.BadLeaderTransferee,
        NodeFailure.TransferTimedOut => EtcdErrors.LeaderTransferTimedOut,
        NodeFailure.Stopped => EtcdErrors.Stopped,
        NodeFailure.MemberExists => EtcdErrors.MemberExists,
        NodeFailure.MemberNotFound => EtcdErrors.MemberNotFound,
        NodeFailure.PeerUrlExists => EtcdErrors.PeerUrlExists,
        NodeFailure.NotLearner => EtcdErrors.MemberNotLearner,
        NodeFailure.LearnerNotReady => EtcdErrors.LearnerNotReady,
        NodeFailure.TooManyLearners => EtcdErrors.TooManyLearners,
        NodeFailure.NotEnoughStarted => EtcdErrors.NotEnoughStarted,
        NodeFailure.TooManyMembers => EtcdErrors.TooManyMembers,
        NodeFailure.Unhealthy => EtcdErrors.Unhealthy,
        NodeFailure.Unavailable => EtcdErrors.MemberUnavailable,
        NodeFailure.RulesUnknown => EtcdErrors.RulesUnknown,
        NodeFailure.PermissionDenied => EtcdErrors.PermissionDenied,
        _ => throw new InvariantException($"The node's failure {failure} has no etcd error."),
    };
}
