using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.Json;

namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>Checks what the packages contain.</summary>
[Trait("Category", "All")]
public sealed class PackageTests
{
    [Fact]
    public async Task Whoever_installs_all_libraries_gets_each_assembly_once()
    {
        IReadOnlyList<Package> packages = await Package.BuildAllAsync();

        string[] assemblies = [.. packages.SelectMany(AssembliesOf)];

        assemblies.ShouldContain("lib/net11.0/Tenure.Elections.dll");
        assemblies.ShouldContain("lib/net11.0/Tenure.Node.dll");
        assemblies.ShouldBeUnique();
    }

    [Fact]
    public async Task A_library_brings_each_of_our_assemblies_that_it_refers_to()
    {
        Dictionary<string, Package> libraries = (await Package.BuildAllAsync()).Where(each => each.IsLibrary).ToDictionary(each => each.Id);

        IEnumerable<string> missing =
            from package in libraries.Values
            from file in AssembliesOf(package)
            from name in ReferencesOf(package.Files[file])
            where name.StartsWith("Tenure.", StringComparison.Ordinal) && !Brings(package, $"lib/net11.0/{name}.dll")
            select $"{package.Id} lacks {name}";

        missing.ShouldBeEmpty();
        libraries.Values.Where(package => Brings(package, "lib/net11.0/Tenure.Wire.dll")).Select(package => package.Id)
            .ShouldBe(["Tenure.Embedded", "Tenure.Etcd"], ignoreOrder: true);

        bool Brings(Package package, string file) => package.Files.ContainsKey(file) || package.Metadata("group").Elements()
            .Any(dependency => libraries.TryGetValue(dependency.Attribute("id")!.Value, out Package? other) && Brings(other, file));
    }

    [Fact]
    public async Task Every_assembly_of_a_library_package_is_a_release_build()
    {
        // The encoded argument of AssemblyConfigurationAttribute: a prolog, a length, the text, no named arguments.
        const string Release = "\u0001\0\u0007Release\0\0";

        IEnumerable<string> others =
            from package in await Package.BuildAllAsync()
            from file in package.Files
            where file.Key.Split('/')[0] is "lib" or "analyzers" && Path.GetExtension(file.Key) == ".dll"
            where !file.Value.Contains(Release, StringComparison.Ordinal)
            select file.Key;

        others.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_packaged_readme_differs_from_its_source_only_in_its_links()
    {
        Package library = (await Package.BuildAllAsync()).Single(package => package.Files.ContainsKey("lib/net11.0/Tenure.Elections.dll"));
        string[] lines = File.ReadAllLines(Path.Combine(SourceTree.Root, "src", "Tenure", "README.md"), System.Text.Encoding.Latin1);

        lines.Except(library.Files["README.md"].Split('\n')).ShouldAllBe(line => line.Contains("](../../"));
    }

    [Fact]
    public async Task The_command_reports_the_version_of_its_package()
    {
        Package command = (await Package.BuildAllAsync()).Single(package => package.Name.Contains(".any.", StringComparison.Ordinal));
        using TempFolder folder = new();
        System.IO.Compression.ZipFile.ExtractToDirectory(command.Path, folder.FullName);

        CommandOutput version = await Command.RunAsync("dotnet", [folder["tools/net11.0/any/tenure.dll"], "--version"]);

        command.Name.ShouldEndWith($".any.{version.Text.Split('+')[0]}.nupkg");
    }

    [Fact]
    public async Task The_command_ships_the_current_version_of_each_dependency()
    {
        Package command = (await Package.BuildAllAsync()).Single(package => package.Id == "Tenure.Cli.any");

        string[][] shipped =
        [
            .. JsonElement.Parse(command.Files["tools/net11.0/any/tenure.deps.json"]).GetProperty("libraries")
                .EnumerateObject().Select(library => library.Name.Split('/')).Where(parts => Dependencies.Current.ContainsKey(parts[0])),
        ];

        shipped.ShouldNotBeEmpty();
        shipped.ShouldAllBe(parts => parts[1] == Dependencies.Current[parts[0]]);
    }

    [Fact]
    public async Task The_manual_lists_the_dependencies_of_each_library_with_their_lowest_versions()
    {
        string[] page = File.ReadAllLines(Path.Combine(SourceTree.Root, "docs/reference/packages.md"));
        foreach (Package package in (await Package.BuildAllAsync()).Where(package => package.IsLibrary))
        {
            string[] needed =
            [
                .. from dependency in package.Metadata("group").Elements()
                   let id = dependency.Attribute("id")!.Value
                   where id.Split('.')[0] != "Tenure"
                   select $"{id} {dependency.Attribute("version")!.Value}",
            ];

            needed.Except(Dependencies.Lowest.Select(lowest => $"{lowest.Key} {lowest.Value}")).ShouldBeEmpty();
            page.Single(row => row.StartsWith($"| `{package.Id}` |", StringComparison.Ordinal)).Split('|')[^2].Trim()
                .ShouldBe(needed is [] ? "none" : string.Join(", ", needed));
        }
    }

    [Theory]
    [InlineData("linux-musl-x64")]
    [InlineData("linux-musl-arm64")]
    public async Task On_Alpine_the_SDK_installs_the_command_that_needs_no_glibc(string runtime)
    {
        await Package.BuildAllAsync();
        using Newcomer user = await Newcomer.ArriveAsync();

        await user.TypeAsync(".", $"""
            DOTNET_RUNTIME_ID={runtime} dotnet tool install Tenure.Cli --tool-path tool --source '{Package.Folder}'
            """);

        Directory.GetFiles(user["tool"], "tenure.cli.*.nupkg", SearchOption.AllDirectories).Select(file => new Package(file).Id)
            .Distinct().ShouldBe(["Tenure.Cli", "Tenure.Cli.any"], ignoreOrder: true);
    }

    [Fact]
    public async Task A_project_from_the_template_names_the_version_of_the_template()
    {
        Package template = (await Package.BuildAllAsync()).Single(package => package.Id == "Tenure.Templates");

        template.Files["content/tenure-worker/TenureWorker.csproj"].ShouldContain($"\"Tenure\" Version=\"{template.Version}\"");
    }

    [Fact]
    public async Task Every_package_has_a_readme_and_the_licence_and_knows_no_path_of_this_machine()
    {
        foreach (Package package in await Package.BuildAllAsync())
        {
            IReadOnlyDictionary<string, string> files = package.Files;
            files.Keys.ShouldContain("README.md", package.Name);
            files.Keys.ShouldContain("LICENSE", package.Name);
            files.Where(file => file.Value.Contains(SourceTree.Root, StringComparison.Ordinal)).Select(file => file.Key)
                .ShouldBeEmpty(package.Name);
        }
    }

    private static IEnumerable<string> AssembliesOf(Package package) => package.Files.Keys
        .Where(file => file.StartsWith("lib/", StringComparison.Ordinal) && file.EndsWith(".dll", StringComparison.Ordinal));

    private static string[] ReferencesOf(string assembly)
    {
        using PEReader file = new(new MemoryStream(System.Text.Encoding.Latin1.GetBytes(assembly)));
        MetadataReader metadata = file.GetMetadataReader();
        return [.. metadata.AssemblyReferences.Select(handle => metadata.GetString(metadata.GetAssemblyReference(handle).Name))];
    }
}
