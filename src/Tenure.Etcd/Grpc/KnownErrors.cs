using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Etcd.Grpc;

/// <summary>
/// Recognises etcd's errors by their texts. Old versions send some of them without a specific code, and etcd's proxy
/// does so with most errors that it forwards.
/// </summary>
internal static class KnownErrors
{
    private static readonly Dictionary<string, GrpcStatus> ByText = new()
    {
        [EtcdErrors.LeaseNotFound.Message] = EtcdErrors.LeaseNotFound,
        [EtcdErrors.LeaseExists.Message] = EtcdErrors.LeaseExists,
        [EtcdErrors.LeaseTtlTooLarge.Message] = EtcdErrors.LeaseTtlTooLarge,
        [EtcdErrors.RequestTooLarge.Message] = EtcdErrors.RequestTooLarge,
        [EtcdErrors.Compacted.Message] = EtcdErrors.Compacted,
        [EtcdErrors.PermissionDenied.Message] = EtcdErrors.PermissionDenied,
        [EtcdErrors.AuthFailed.Message] = EtcdErrors.AuthFailed,
        [EtcdErrors.AuthNotEnabled.Message] = EtcdErrors.AuthNotEnabled,
        [EtcdErrors.UserEmpty.Message] = EtcdErrors.UserEmpty,
        [EtcdErrors.InvalidAuthToken.Message] = EtcdErrors.InvalidAuthToken,
        [EtcdErrors.OldAuthRevision.Message] = EtcdErrors.OldAuthRevision,
        ["auth: revision in header is old"] = EtcdErrors.OldAuthRevision,
    };

    /// <summary>The Go library refuses very large requests itself, before etcd sees them.</summary>
    private const string FarTooLarge = "grpc: received message larger than max";

    /// <summary>Returns the error as the present etcd version reports it, or the original status.</summary>
    public static GrpcStatus Recognise(GrpcStatus reported) =>
        reported.Message.StartsWith(FarTooLarge, StringComparison.Ordinal) ? EtcdErrors.RequestTooLarge
        : reported.Code == GrpcStatusCode.Unknown && ByText.TryGetValue(reported.Message, out GrpcStatus known) ? known : reported;
}
