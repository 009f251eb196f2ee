namespace Tenure.Wire.Etcd;

/// <summary>The sizes, in bytes, that etcd's users rely on.</summary>
internal static class EtcdLimits
{
    /// <summary>The largest request that is executed: 1.5 MiB.</summary>
    public const int MaxRequestLength = 3 * 1024 * 1024 / 2;

    /// <summary>
    /// The largest message that the server reads: 2 MiB. gRPC itself refuses larger ones. The server may send larger
    /// messages, except for the parts of a divided watch response.
    /// </summary>
    public const int MaxMessageLength = 2 * 1024 * 1024;
}
