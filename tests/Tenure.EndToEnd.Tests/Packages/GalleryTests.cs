using System.Text.RegularExpressions;

namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>Checks what NuGet's gallery shows of a package.</summary>
[Trait("Category", "All")]
public sealed partial class GalleryTests
{
    private const string Repository = "https://github.com/example/tenure";

    /// <summary>The packages of the libraries have a manifest of their own, and the SDK writes that of the others.</summary>
    [Theory]
    [InlineData("src/Tenure.AspNetCore", "https://raw.githubusercontent.com/example/tenure/COMMIT/docs/images/")]
    [InlineData("templates", $"{Repository}/blob/COMMIT/docs/")]
    public async Task A_package_links_to_the_files_of_its_commit(string project, string link)
    {
        await Package.BuildAllAsync();
        using TempFolder folder = new();
        string properties = $"-p:BuildProjectReferences=false;RepositoryUrl={Repository}.git;RepositoryCommit=COMMIT";
        string[] pack = ["pack", project, "--no-build", "--output", folder.FullName, "-nodeReuse:false", properties];

        (await Command.RunAsync("dotnet", pack, workingDirectory: SourceTree.Root)).ShouldSucceed();

        Package package = new(Directory.GetFiles(folder.FullName).Single());
        string[] links = [.. Link().Matches(package.Files["README.md"]).Select(match => match.Groups[1].Value)];
        links.ShouldContain(each => each.StartsWith(link, StringComparison.Ordinal));
        links.ShouldAllBe(each => each.StartsWith("https://", StringComparison.Ordinal));
        links.Select(each => each.Split("/COMMIT/")[1].Split('#')[0]).ShouldAllBe(file => File.Exists(Path.Combine(SourceTree.Root, file)));
        package.Metadata("projectUrl").Value.ShouldBe(Repository);
        package.Metadata("releaseNotes").Value.ShouldBe($"{Repository}/blob/COMMIT/CHANGELOG.md");
        package.Metadata("repository").Attribute("url")!.Value.ShouldBe($"{Repository}.git");
    }

    /// <summary>Only links that start at the repository's root become absolute.</summary>
    [Fact]
    public async Task Every_package_has_an_icon_and_no_link_to_a_file_beside_its_readme()
    {
        foreach (Package package in await Package.BuildAllAsync())
        {
            package.Files.Keys.ShouldContain(package.Metadata("icon").Value, package.Name);
            string root = package.Id == "Tenure.Templates" ? "../" : "../../";
            Link().Matches(package.Files["README.md"]).Select(match => match.Groups[1].Value)
                .ShouldAllBe(link => link.StartsWith(root) || link.StartsWith("https://"), package.Name);
        }
    }

    [GeneratedRegex(@"\]\(([^)]+)\)")]
    private static partial Regex Link();
}
