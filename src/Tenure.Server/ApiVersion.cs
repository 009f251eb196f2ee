namespace Tenure.Server;

/// <summary>
/// The version of etcd's API that this server offers. Clients use it to decide which features they may use and trust.
/// For example, Kubernetes trusts requested progress reports of watches only from 3.4.31 and 3.5.13 on, and then reads
/// lists from its own cache. The client library of etcd 3.7 can be configured to refuse servers before 3.6.
/// </summary>
internal static class ApiVersion
{
    /// <summary>The newest 3.6 whose corrections this server has been compared with.</summary>
    public const string Server = "3.6.14";

    /// <summary>The version that all members support, without the patch level.</summary>
    public const string Cluster = "3.6.0";
}
