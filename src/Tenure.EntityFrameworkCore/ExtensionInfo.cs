using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore;

/// <summary>Describes an extension of the options that always adds the same services.</summary>
internal sealed class ExtensionInfo(IDbContextOptionsExtension extension, string name) : DbContextOptionsExtensionInfo(extension)
{
    public override bool IsDatabaseProvider => false;

    public override string LogFragment => "";

    public override int GetServiceProviderHashCode() => 0;

    public override bool ShouldUseSameServiceProvider(DbContextOptionsExtensionInfo other) =>
        other.Extension.GetType() == Extension.GetType();

    public override void PopulateDebugInfo(IDictionary<string, string> debugInfo) => debugInfo[$"Tenure:{name}"] = "1";
}
