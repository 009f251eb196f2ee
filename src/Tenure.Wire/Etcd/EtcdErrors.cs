using Tenure.Wire.Grpc;
using static Tenure.Wire.Grpc.GrpcStatusCode;

namespace Tenure.Wire.Etcd;

/// <summary>etcd's errors. Clients compare the texts, so each text and code is exactly the same as in etcd.</summary>
internal static class EtcdErrors
{
    public static readonly GrpcStatus EmptyKey = Error(InvalidArgument, "key is not provided");
    public static readonly GrpcStatus KeyNotFound = Error(InvalidArgument, "key not found");
    public static readonly GrpcStatus ValueProvided = Error(InvalidArgument, "value is provided");
    public static readonly GrpcStatus LeaseProvided = Error(InvalidArgument, "lease is provided");
    public static readonly GrpcStatus TooManyOperations = Error(InvalidArgument, "too many operations in txn request");
    public static readonly GrpcStatus DuplicateKey = Error(InvalidArgument, "duplicate key given in txn request");
    public static readonly GrpcStatus RequestTooLarge = Error(InvalidArgument, "request is too large");
    public static readonly GrpcStatus InvalidSortOption = Error(InvalidArgument, "invalid sort option");

    public static readonly GrpcStatus Compacted = Error(OutOfRange, "mvcc: required revision has been compacted");
    public static readonly GrpcStatus FutureRevision = Error(OutOfRange, "mvcc: required revision is a future revision");
    public static readonly GrpcStatus NoSpace = Error(ResourceExhausted, "mvcc: database space exceeded");

    public static readonly GrpcStatus Corrupt = Error(DataLoss, "corrupt cluster");

    public static readonly GrpcStatus LeaseNotFound = Error(NotFound, "requested lease not found");
    public static readonly GrpcStatus LeaseExists = Error(FailedPrecondition, "lease already exists");
    public static readonly GrpcStatus LeaseTtlTooLarge = Error(OutOfRange, "too large lease TTL");

    public static readonly GrpcStatus MemberNotFound = Error(NotFound, "member not found");
    public static readonly GrpcStatus MemberExists = Error(FailedPrecondition, "member ID already exist");
    public static readonly GrpcStatus PeerUrlExists = Error(FailedPrecondition, "Peer URLs already exists");
    public static readonly GrpcStatus MemberBadUrls = Error(InvalidArgument, "given member URLs are invalid");
    public static readonly GrpcStatus MemberNotLearner = Error(FailedPrecondition, "can only promote a learner member");
    public static readonly GrpcStatus LearnerNotReady =
        Error(FailedPrecondition, "can only promote a learner member which is in sync with leader");
    public static readonly GrpcStatus TooManyLearners = Error(FailedPrecondition, "too many learner members in cluster");

    /// <summary>etcd has no limit for members, and so no such error.</summary>
    public static readonly GrpcStatus TooManyMembers = Error(FailedPrecondition, "too many members in cluster");

    /// <summary>etcd has no specific code for this error.</summary>
    public static readonly GrpcStatus NotEnoughStarted =
        Error(Unknown, "re-configuration failed due to not enough started members");

    /// <summary>
    /// The response of a member without a vote to most requests. Before 3.6, its code is <see cref="Unavailable"/>.
    /// </summary>
    public static readonly GrpcStatus NotForLearners = Error(FailedPrecondition, "rpc not supported for learner");

    /// <summary>The members have not agreed on a version yet. Before 3.6, its code is <see cref="Unavailable"/>, too.</summary>
    public static readonly GrpcStatus NotCapable = Error(FailedPrecondition, "not capable");

    public static readonly GrpcStatus InvalidDowngradeTarget = Error(InvalidArgument, "invalid downgrade target version");
    public static readonly GrpcStatus WrongDowngradeVersion = Error(InvalidArgument, "wrong downgrade target version format");

    public static readonly GrpcStatus NotLeader = Error(FailedPrecondition, "not leader");
    public static readonly GrpcStatus BadLeaderTransferee = Error(FailedPrecondition, "bad leader transferee");

    public static readonly GrpcStatus PermissionDenied = Error(GrpcStatusCode.PermissionDenied, "permission denied");
    public static readonly GrpcStatus AuthNotEnabled = Error(FailedPrecondition, "authentication is not enabled");
    public static readonly GrpcStatus AuthFailed = Error(InvalidArgument, "authentication failed, invalid user ID or password");
    public static readonly GrpcStatus InvalidAuthToken = Error(Unauthenticated, "invalid auth token");

    /// <summary>A call without a user name, although the cluster needs one.</summary>
    public static readonly GrpcStatus UserEmpty = Error(InvalidArgument, "user name is empty");

    public static readonly GrpcStatus UserNotFound = Error(FailedPrecondition, "user name not found");
    public static readonly GrpcStatus UserExists = Error(FailedPrecondition, "user name already exists");
    public static readonly GrpcStatus RoleEmpty = Error(InvalidArgument, "role name is empty");
    public static readonly GrpcStatus RoleNotFound = Error(FailedPrecondition, "role name not found");
    public static readonly GrpcStatus RoleExists = Error(FailedPrecondition, "role name already exists");
    public static readonly GrpcStatus RoleNotGranted = Error(FailedPrecondition, "role is not granted to the user");
    public static readonly GrpcStatus PermissionNotGranted = Error(FailedPrecondition, "permission is not granted to the role");
    public static readonly GrpcStatus PermissionNotGiven = Error(InvalidArgument, "permission not given");
    public static readonly GrpcStatus InvalidAuthManagement = Error(InvalidArgument, "invalid auth management");
    public static readonly GrpcStatus RootUserMissing = Error(FailedPrecondition, "root user does not exist");
    public static readonly GrpcStatus RootRoleMissing = Error(FailedPrecondition, "root user does not have root role");

    /// <summary>etcd has no limits for users and roles, and so no such errors.</summary>
    public static readonly GrpcStatus AuthNameTooLong =
        Error(InvalidArgument, "the name of a user or role, or the key of a permission, is too long");

    /// <inheritdoc cref="AuthNameTooLong"/>
    public static readonly GrpcStatus TooManyAuthNames = Error(ResourceExhausted, "too many users, roles or permissions");

    /// <summary>The server has a public key only, so it recognises tokens but cannot give any.</summary>
    public static readonly GrpcStatus VerifyOnly = new(Unknown, "auth: token signing attempted with verify-only key");

    /// <summary>A signed token is older than the last change of users or roles.</summary>
    public static readonly GrpcStatus OldAuthRevision = Error(InvalidArgument, "revision of auth store is old");

    /// <summary>etcd uses no specific code for this error, although its own list of errors has one.</summary>
    public static readonly GrpcStatus TooManyRequests = Error(Unknown, "too many requests");

    public static readonly GrpcStatus NoLeader = Error(Unavailable, "no leader");

    /// <summary>Tenure's own. etcd accepts no connection before it has reached a majority.</summary>
    public static readonly GrpcStatus RulesUnknown = Error(
        Unavailable,
        "this member has not caught up with a majority, so it cannot check permissions; "
            + "use another member, or stop this one and save its data with 'tenure backup DATA-DIR FILE'");
    /// <summary>Tenure's own. The request has had no effect. The message may continue with the cause.</summary>
    public static readonly GrpcStatus MemberUnavailable = Error(Unavailable, "this member cannot serve requests");
    public static readonly GrpcStatus MemberLags = Error(Unavailable, "this member cannot serve requests, because it lags");

    public static readonly GrpcStatus Unhealthy = Error(Unavailable, "unhealthy cluster");
    public static readonly GrpcStatus Stopped = Error(Unavailable, "server stopped");
    public static readonly GrpcStatus TimedOut = Error(Unavailable, "request timed out");

    /// <summary>etcd has no specific code for this error.</summary>
    public static readonly GrpcStatus LeaderTransferTimedOut =
        Error(Unknown, "request timed out, leader transfer took too long");

    /// <summary>These two errors come from etcd's election recipe, which uses neither a prefix nor a specific code.</summary>
    public static readonly GrpcStatus ElectionNotLeader = new(Unknown, "election: not leader");

    /// <inheritdoc cref="ElectionNotLeader"/>
    public static readonly GrpcStatus ElectionNoLeader = new(Unknown, "election: no leader");

    /// <summary>
    /// The lock recipe returns this error to a waiting client whose key has disappeared, usually with its lease. etcd
    /// has done the same since 3.5.
    /// </summary>
    public static readonly GrpcStatus LockSessionExpired = new(Unknown, "mutex: session is expired");

    public static readonly GrpcStatus MissingLeaderKey = new(Unknown, "\"leader\" field must be provided");

    /// <summary>The reasons why a watch is refused. They are part of a response, and not a status.</summary>
    public const string DuplicateWatchId = "mvcc: duplicate watch ID provided on the WatchStream";

    /// <inheritdoc cref="DuplicateWatchId"/>
    public const string EmptyWatchRange = "mvcc: watcher range is empty";

    private static GrpcStatus Error(GrpcStatusCode code, string text) => new(code, "etcdserver: " + text);
}
