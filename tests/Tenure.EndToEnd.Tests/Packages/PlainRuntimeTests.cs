using System.Runtime.InteropServices;

namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>Checks that the library does not need ASP.NET Core.</summary>
[Trait("Category", "All")]
public sealed class PlainRuntimeTests
{
    private const string Program = """
        using Microsoft.Extensions.DependencyInjection;
        using Microsoft.Extensions.Hosting;
        using Tenure;

        using (LeaderElection election = LeaderElection.CreateLocal("job", new LocalOptions { Directory = args[0] }))
        await using (Leadership leadership = await election.CampaignAsync())
            Console.WriteLine($"the program leads with token {leadership.Token.Number}");

        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Services.AddHealthChecks();
        builder.Services.AddHttpClient();
        builder.Services.AddLeaderElection("job").UseLocal(local => local.Directory = args[0]).RunWhileLeader<Work>();
        await builder.Build().RunAsync();

        static class Careless
        {
            public static void Write(FencedDirectory reports, Leadership leadership) =>
                File.WriteAllText(Path.Combine(reports.Path, "report.txt"), "without a token");
        }

        sealed class Work(IHostApplicationLifetime host) : ILeaderWork
        {
            public Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                Console.WriteLine($"the host leads with token {leadership.Token.Number}");
                host.StopApplication();
                return Task.Delay(Timeout.Infinite, lost);
            }
        }
        """;

    [Fact]
    public async Task A_console_program_is_analyzed_and_elects_on_an_installation_without_ASP_NET_Core()
    {
        using Newcomer user = await Newcomer.ArriveAsync();
        using TempFolder elections = new();
        await user.TypeAsync("job", $"""
            dotnet nuget add source '{Package.Folder}' --name tenure
            dotnet new console --no-restore
            dotnet add package Tenure --no-restore
            cat >Program.cs <<'END'
            {Program}
            END
            dotnet build --output out -p:RunAnalyzers=true -fileLogger
            grep 'warning TEN0001' msbuild.log
            """);
        string root = InstallPlainRuntime(user["dotnet"]);
        Dictionary<string, string> environment = new(user.Environment)
        {
            ["DOTNET_ROOT"] = root,
            [$"DOTNET_ROOT_{RuntimeInformation.ProcessArchitecture}".ToUpperInvariant()] = root,
        };

        CommandOutput output = await Command.RunAsync(
            user["job/out/job"], [elections.FullName], environment: environment);

        output.ShouldSucceed();
        output.Text.ShouldContain("the program leads with token 1");
        output.Text.ShouldContain("the host leads with token 2");
    }

    [Fact]
    public async Task Only_the_packages_that_serve_HTTP_refer_to_ASP_NET_Core()
    {
        IEnumerable<string> referring = (await Package.BuildAllAsync())
            .SelectMany(package => package.Files)
            .Where(file => file.Key.EndsWith(".nuspec", StringComparison.Ordinal))
            .Where(file => file.Value.Contains("Microsoft.AspNetCore.App", StringComparison.Ordinal))
            .Select(file => Path.GetFileNameWithoutExtension(file.Key))
            .Where(id => !id.StartsWith("Tenure.Cli", StringComparison.Ordinal));

        referring.ShouldBe(["Tenure.AspNetCore", "Tenure.Embedded"], ignoreOrder: true);
    }

    /// <summary>Copies the host and the base runtime of this machine's .NET, and no other shared framework.</summary>
    private static string InstallPlainRuntime(string root)
    {
        string runtime = RuntimeEnvironment.GetRuntimeDirectory();
        string installed = Path.GetFullPath(Path.Combine(runtime, "..", "..", ".."));
        foreach (string folder in new[] { Path.Combine(installed, "host"), runtime })
        {
            foreach (string file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
            {
                string copy = Path.Combine(root, Path.GetRelativePath(installed, file));
                Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
                File.Copy(file, copy);
            }
        }

        return root;
    }
}
