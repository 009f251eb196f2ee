using System.Text;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Tenure.Analyzers.Tests;

/// <summary>The README of a package, as its reader uses it: by copying its blocks into a new worker.</summary>
public sealed partial class PackageReadmeTests
{
    private const string ImplicitUsings = """
        global using Microsoft.Extensions.Configuration;
        global using Microsoft.Extensions.DependencyInjection;
        global using Microsoft.Extensions.Hosting;
        global using Microsoft.Extensions.Logging;
        """;

    [Theory]
    [InlineData("Tenure")]
    [InlineData("Tenure.Postgres")]
    [InlineData("Tenure.AzureBlobs")]
    [InlineData("Tenure.Consul")]
    [InlineData("Tenure.Etcd")]
    [InlineData("Tenure.Redis")]
    [InlineData("Tenure.S3")]
    [InlineData("Tenure.ZooKeeper")]
    public async Task Each_program_compiles_and_the_analyzers_find_nothing(string package)
    {
        string[] blocks = Blocks(package, "csharp");
        // The later blocks show another way to write the program's election.
        IEnumerable<string> programs = blocks.Skip(1).Select(election => Election().Replace(blocks[0], election)).Prepend(blocks[0]);
        foreach (string program in programs)
        {
            LeaderCodeTest<EmptyCodeFixProvider> test = new() { CompilerDiagnostics = CompilerDiagnostics.Errors };
            test.TestState.OutputKind = OutputKind.ConsoleApplication;
            test.TestState.Sources.Add(ImplicitUsings);
            test.TestState.Sources.Add(program);
            await test.RunAsync();
        }
    }

    [Fact]
    public void The_settings_are_understood()
    {
        Read("Tenure.Etcd", (election, settings) => election.UseEtcd(settings.GetSection("Etcd"))).Get<EtcdOptions>().Endpoints
            .ShouldHaveSingleItem();
        Read("Tenure.Postgres", (election, settings) => election.UsePostgres(settings.GetSection("Postgres")))
            .Get<PostgresOptions>().ConnectionString.ShouldNotBeEmpty();
    }

    private static Settings Read(string package, Action<LeaderElectionBuilder, IConfiguration> use)
    {
        IConfiguration settings = new ConfigurationBuilder()
            .AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(Blocks(package, "json").Single()))).Build();
        ServiceCollection services = new();
        use(services.AddLeaderElection("report").Configure(settings.GetSection("Election")), settings);
        Settings read = new(services.BuildServiceProvider());
        read.Get<LeaderElectionOptions>().LeaseDuration.ShouldBe(TimeSpan.FromSeconds(15));
        return read;
    }

    private static string[] Blocks(string package, string language) =>
        [.. Block().Matches(File.ReadAllText(Path.Combine(SourceTree.Root, "src", package, "README.md")))
            .Where(match => match.Groups["language"].Value == language)
            .Select(match => match.Groups["text"].Value)];

    [GeneratedRegex("^```(?<language>[^\n]*)\n(?<text>.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^builder\.Services\.AddLeaderElection.*?;\n", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Election();

    private sealed record Settings(IServiceProvider Services)
    {
        public T Get<T>() => Services.GetRequiredService<IOptionsMonitor<T>>().Get("report");
    }
}
