using Grpc.Core;

namespace Tenure.AspNetCore;

internal static class MetadataExtensions
{
    /// <summary>Finds metadata by the name of the header. gRPC writes all names in lower case.</summary>
    public static string? Find(this Metadata metadata, string name) => metadata.GetValue(name.ToLowerInvariant());
}
