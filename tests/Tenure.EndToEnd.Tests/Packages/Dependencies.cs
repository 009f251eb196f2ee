using System.Xml.Linq;

namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>The versions of the libraries' dependencies by their names, from <c>Directory.Packages.props</c>.</summary>
internal static class Dependencies
{
    public static IReadOnlyDictionary<string, string> Lowest { get; } = Read("Lowest");

    public static IReadOnlyDictionary<string, string> Current { get; } = Read("Version");

    private static Dictionary<string, string> Read(string attribute) =>
        XDocument.Load(Path.Combine(SourceTree.Root, "Directory.Packages.props")).Descendants("PackageVersion")
            .Where(package => package.Attribute("Lowest") is not null)
            .ToDictionary(package => package.Attribute("Include")!.Value, package => package.Attribute(attribute)!.Value);
}
