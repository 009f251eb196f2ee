using System.Xml.Linq;

namespace Tenure.Architecture.Tests;

/// <summary>The table of the layers in ARCHITECTURE.md: imports go down only.</summary>
public sealed class LayerTests
{
    private static readonly Dictionary<string, string[]> Knows = new()
    {
        ["Tenure.Protocols"] = [],
        ["Tenure.Raft"] = ["Tenure.Protocols"],
        ["Tenure.Store"] = [],
        ["Tenure.Wire"] = ["Google.Protobuf", "Grpc.Tools"],
        ["Tenure.Explain"] = [],
        ["Tenure.Common"] = ["Tenure.Protocols"],
        ["Tenure.Node"] = ["Tenure.Common", "Tenure.Raft", "Tenure.Store", AspNetCore],
        ["Tenure"] =
        [
            "Tenure.Analyzers", "Tenure.Common", "Tenure.Protocols", "Cronos", "TimeZoneConverter",
            "Microsoft.CodeAnalysis.BannedApiAnalyzers",
            "Microsoft.Extensions.Diagnostics.HealthChecks", "Microsoft.Extensions.Hosting", "Microsoft.Extensions.Http",
        ],
        ["Tenure.Analyzers"] = ["Microsoft.CodeAnalysis.CSharp.Workspaces"],
        ["Tenure.AspNetCore"] = ["Tenure", "Grpc.AspNetCore.Server", "Yarp.ReverseProxy", AspNetCore],
        ["Tenure.AzureBlobs"] = ["Tenure", "Azure.Storage.Blobs"],
        ["Tenure.Consul"] = ["Tenure"],
        ["Tenure.Contract"] = ["Tenure", "xunit", "Xunit.SkippableFact", "Shouldly"],
        ["Tenure.EntityFrameworkCore"] = ["Tenure", "Microsoft.EntityFrameworkCore.Relational"],
        ["Tenure.Etcd"] = ["Tenure", "Tenure.Wire", "Grpc.Net.Client"],
        ["Tenure.Kubernetes"] = ["Tenure", "YamlDotNet"],
        ["Tenure.Postgres"] = ["Tenure", "Npgsql"],
        ["Tenure.Redis"] = ["Tenure", "StackExchange.Redis"],
        ["Tenure.S3"] = ["Tenure", "AWSSDK.S3"],
        ["Tenure.ZooKeeper"] = ["Tenure"],
        ["Tenure.Server"] = ["Tenure.Node", "Tenure.Wire", AspNetCore],
        ["Tenure.Embedded"] = ["Tenure", "Tenure.Etcd", "Tenure.Server", AspNetCore],
        ["Tenure.Simulator"] = ["Tenure.Etcd", "Tenure.Node", "Tenure.Server", "Tenure"],
        ["Tenure.Cli.Common"] = ["Tenure", "Tenure.Etcd", "Tenure.Node", "Spectre.Console", "System.CommandLine"],
        ["Tenure.Lab"] = ["Tenure.Cli.Common", "Tenure.Postgres", "Tenure.Simulator", "Tenure.ZooKeeper", "HdrHistogram"],
        ["Tenure.Cli"] =
        [
            "Tenure", "Tenure.Embedded", "Tenure.Explain", "Tenure.Kubernetes", "Tenure.Postgres", "Tenure.Server",
            "Tenure.AzureBlobs", "Tenure.S3", "Tenure.Consul", "Tenure.Etcd", "Tenure.ZooKeeper",
            "Tenure.Redis", "StackExchange.Redis",
            "AWSSDK.S3", "Azure.Storage.Blobs", "Cronos", "Google.Protobuf", "Grpc.Net.Client", "Npgsql", "YamlDotNet",
            "TimeZoneConverter",
            "MySqlConnector", "Microsoft.Data.Sqlite.Core", "SQLitePCLRaw.provider.sqlite3",
            "Tenure.Cli.Common", "Tenure.Lab", AspNetCore,
        ],
    };

    private const string AspNetCore = "Microsoft.AspNetCore.App";

    public static TheoryData<string> Projects => [.. Repository.Projects.Keys];

    [Fact]
    public void Every_project_has_its_layer() =>
        Repository.Projects.Keys.Order().ShouldBe(Knows.Keys.Order());

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_project_knows_only_what_its_layer_allows(string project)
    {
        XDocument definition = XDocument.Load(Repository.Projects[project]);
        string[] references = ["ProjectReference", "PackageReference", "FrameworkReference"];
        IEnumerable<string> known = definition.Descendants()
            .Where(element => references.Contains(element.Name.LocalName))
            .Select(element => Name(element.Attribute("Include")!.Value));
        known.Except(Knows[project]).ShouldBeEmpty();
    }

    [Fact]
    public void Only_projects_that_serve_HTTP_need_ASP_NET_Core()
    {
        static bool Needs(string name) => name == AspNetCore || Knows.GetValueOrDefault(name, []).Any(Needs);

        Knows.Keys.Where(Needs).ShouldBe(
            [
                "Tenure.AspNetCore", "Tenure.Cli", "Tenure.Cli.Common", "Tenure.Embedded", "Tenure.Lab", "Tenure.Node",
                "Tenure.Server", "Tenure.Simulator",
            ],
            ignoreOrder: true);
    }

    /// <summary>A lock file also lists what the dependencies bring.</summary>
    [Theory]
    [InlineData("Tenure")]
    [InlineData("Tenure.EntityFrameworkCore")]
    [InlineData("Tenure.Postgres")]
    public void A_service_on_a_database_gets_neither_gRPC_nor_Protobuf(string project) =>
        Regex.Matches(Repository.Read($"src/{project}/packages.lock.json"), @"""(Grpc|Google\.Protobuf|tenure\.wire)[\w.]*""")
            .Select(match => match.Value).ShouldBeEmpty();

    [Theory]
    [InlineData("Tenure.Protocols")]
    [InlineData("Tenure.Raft")]
    [InlineData("Tenure.Store")]
    [InlineData("Tenure.Wire")]
    [InlineData("Tenure.Explain")]
    public void The_compiler_watches_over_layer_0(string project) =>
        Repository.Read($"src/{project}/{project}.csproj").ShouldContain("<Import Project=\"../Pure.props\" />");

    private static string Name(string include) =>
        include.EndsWith(".csproj", StringComparison.Ordinal) ? Path.GetFileNameWithoutExtension(include) : include;
}
