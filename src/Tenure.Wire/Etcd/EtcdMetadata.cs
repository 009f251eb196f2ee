namespace Tenure.Wire.Etcd;

/// <summary>The headers of etcd's clients.</summary>
internal static class EtcdMetadata
{
    /// <summary>With the value <see cref="True"/>, the call fails with NoLeader if the member knows no leader.</summary>
    public const string NeedsLeader = "hasleader";

    /// <summary>With the value <see cref="True"/>, a follower that lags refuses or ends the call. etcd ignores this header.</summary>
    public const string RefusesLag = "tenure-refuses-lag";

    public const string True = "true";

    /// <summary>The token from a response of <see cref="EtcdMethods.Authenticate"/>. It identifies the user.</summary>
    public const string Token = "token";

    /// <summary>The same token under the name that HTTP clients use.</summary>
    public const string Authorization = "authorization";

    /// <summary>In a request with JSON, the headers with this prefix become metadata.</summary>
    public const string GatewayPrefix = "grpc-metadata-";
}
