using System.Xml.Linq;

namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>A template of the SDK, and what a user adds to it. The folder <c>Service</c> has the code.</summary>
/// <param name="Name">The name for <c>dotnet new</c>.</param>
/// <param name="Services">The statements that the program gets before it builds its host.</param>
/// <param name="Pipeline">The statements that it gets afterwards.</param>
/// <param name="Packages">The names and versions of further packages that the project names.</param>
internal sealed record SdkTemplate(string Name, string Services, string Pipeline, KeyValuePair<string, string>[] Packages)
{
    private const string Provider = "Npgsql.EntityFrameworkCore.PostgreSQL";
    private const string Swagger = "builder.Services.AddEndpointsApiExplorer().AddSwaggerGen();";

    private static readonly KeyValuePair<string, string>[] Telemetry =
    [
        new("Serilog.AspNetCore", "11.0.1"),
        new("OpenTelemetry.Extensions.Hosting", "1.22.0"),
        new("OpenTelemetry.Exporter.Console", "1.22.0"),
    ];

    private static readonly SdkTemplate[] Usual =
    [
        new(
            "webapi",
            $"References.PrintMissing(); builder.AddReports(); builder.AddEndpoints(); {Swagger}",
            "app.MapEndpoints(); app.UseSwagger();",
            [new("Swashbuckle.AspNetCore", "11.0.1"), new(Provider, "11.0.0"), .. Dependencies.Current]),
        new(
            "mvc",
            $"References.PrintMissing(); builder.AddReports(); builder.AddEndpoints(); {Swagger}",
            "app.MapEndpoints(); app.UseSwagger();",
            [new("Swashbuckle.AspNetCore", "9.0.6"), new(Provider, "10.0.0"), .. Dependencies.Lowest]),
        new("webapiaot", "builder.AddEndpoints();", "app.MapEndpoints();", []),
    ];

    private static readonly SdkTemplate[] Further =
    [
        new(
            "grpc",
            "builder.AddEndpoints(); builder.Services.AddGrpc(grpc => grpc.Interceptors.Add<Tenure.FenceInterceptor>());",
            "app.MapEndpoints();",
            []),
        new("worker", "", "", []),
    ];

    public static IReadOnlyList<SdkTemplate> All { get; } = TestRun.IsLong ? [.. Usual, .. Further] : Usual;

    /// <summary>The project's name. It differs from the template's, because a namespace must not be called like a type.</summary>
    public string Project => $"my{Name}";

    /// <summary>Adds the packages and the code to the project that <c>dotnet new</c> has made in a folder.</summary>
    public void AddTo(string folder, IEnumerable<KeyValuePair<string, string>> libraries)
    {
        string project = Path.Combine(folder, $"{Project}.csproj");
        XDocument definition = XDocument.Load(project);
        definition.Root!.Add(new XElement(
            "ItemGroup",
            from package in libraries.Concat(Telemetry).Concat(Packages)
            select new XElement("PackageReference", new XAttribute("Include", package.Key), new XAttribute("Version", package.Value))));
        definition.Save(project);

        string program = Path.Combine(folder, "Program.cs");
        string services = $"builder.AddElections(); {Services}";
        File.WriteAllLines(program, File.ReadAllLines(program).Select(line =>
            line.EndsWith("= builder.Build();", StringComparison.Ordinal) ? $"{services} {line} {Pipeline}" : line));
        foreach (string file in Directory.GetFiles(Path.Combine(SourceTree.Root, "tests/Tenure.EndToEnd.Tests/Packages/Service")))
        {
            if (services.Contains(Path.GetFileNameWithoutExtension(file), StringComparison.Ordinal))
                File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }
    }
}
