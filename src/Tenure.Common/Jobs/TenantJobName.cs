namespace Tenure.Jobs;

/// <summary>The name <c>JOB:TENANT</c> of a tenant's job. It is a stored format.</summary>
internal static class TenantJobName
{
    /// <summary>
    /// Encodes the tenant. A slash would make one election part of another on etcd, and a colon would make the name ambiguous. On stores
    /// such as Redis, <c>a.record.schedule</c> is the name of the record of <c>a</c>.
    /// </summary>
    public static string Of(string job, string tenant) => $"{job}:" + tenant
        .Replace("%", "%25", StringComparison.Ordinal)
        .Replace("/", "%2F", StringComparison.Ordinal)
        .Replace(":", "%3A", StringComparison.Ordinal)
        .Replace(".record.", "%2Erecord%2E", StringComparison.Ordinal);

    /// <summary>The election with the record of the whole job. No tenant is empty, and the tenants' permissions cover it.</summary>
    public static string OfWhole(string job) => Of(job, tenant: "");

    /// <summary>The parts that <see cref="Of"/> has joined. The tenant stays encoded. Without a colon, the source is empty.</summary>
    public static (string Source, string Tenant) Split(string name) =>
        name.LastIndexOf(':') is >= 0 and var colon ? (name[..colon], name[(colon + 1)..]) : ("", name);

    /// <summary>The tenant as the application has written it.</summary>
    public static string TenantOf(string name) => Uri.UnescapeDataString(Split(name).Tenant);
}
