using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.AspNetCore.Tests;

/// <summary>The tool of Microsoft.Extensions.ApiDescription.Server starts this assembly, as a build would.</summary>
public sealed class BuildTimeDocumentTests
{
    private const string RunsStepsEarly = "RUNS_STEPS_EARLY";

    [Theory]
    [InlineData("no")]
    [InlineData("yes")]
    public async Task A_build_that_generates_OpenAPI_documents_runs_no_step_and_no_work(string runsStepsEarly)
    {
        using TempFolder folder = new();
        Assembly service = typeof(BuildTimeDocumentTests).Assembly;
        string tool = service.GetCustomAttributes<AssemblyMetadataAttribute>().Single(each => each.Key == "DocumentTool").Value!;

        await using ChildProcess build = ChildProcess.Start(
            "dotnet",
            [
                tool, "--assembly", service.Location, "--framework", ".NETCoreApp,Version=v11.0", "--project", "shop",
                "--output", folder.FullName, "--file-list", folder["list"],
            ],
            new Dictionary<string, string> { [RunsStepsEarly] = runsStepsEarly },
            folder.FullName);

        (await build.WaitForExitAsync()).ShouldBe(0, $"{build.Output}\n{build.Errors}");
        Directory.GetFileSystemEntries(folder.FullName).Select(Path.GetFileName).ShouldBe(["list", "shop.json"], ignoreOrder: true);
        build.Output.ToString().ShouldContain("the startup step 'migrate' does not run");
        build.Output.ToString().ShouldContain("no job or work runs");
    }

    /// <summary>The step, a campaign, a report and a check of the fence would each leave a file in the working directory.</summary>
    internal static async Task<int> RunServiceAsync(string[] arguments)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(arguments);
        builder.Services.AddOpenApi().AddTenure("shop")
            .WithoutDatabase(election => election.UseLocal(local => local.Directory = Path.GetFullPath("elections")))
            .RunAtStartup<IServiceProvider>("migrate", (_, token) => File.WriteAllTextAsync("migrated", "", token))
            .RunWhileLeader<IServiceProvider>("shop", (_, lost) => Task.Delay(Timeout.Infinite, lost))
            .WithFence("shop", _ => new VisibleFence());
        await using WebApplication app = builder.Build();
        app.MapTenure().AllowAnonymous();
        if (builder.Configuration[RunsStepsEarly] == "yes") await app.RunStartupStepsAsync();
        await app.RunAsync();
        return 0;
    }

    private sealed class VisibleFence : IFence
    {
        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) => Task.CompletedTask;

        public async Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default)
        {
            await File.WriteAllTextAsync("checked", "", cancellationToken);
            return new FenceStatus("shop", null);
        }
    }
}
