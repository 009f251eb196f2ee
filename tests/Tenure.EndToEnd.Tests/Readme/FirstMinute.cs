using System.Diagnostics;
using Tenure.EndToEnd.Tests.Packages;
using Xunit.Abstractions;

namespace Tenure.EndToEnd.Tests.Readme;

/// <summary>
/// Follows the command's first page like a new user who has cloned the project and built the packages. Each block that is
/// marked <c>sh</c> runs without changes. (Commands that do not end are marked <c>console</c>.) Then a worker with the
/// installed packages writes to the same fence.
/// </summary>
[Trait("Category", "All")]
public sealed class FirstMinute(ITestOutputHelper report)
{
    private const string Page = "docs/cli/README.md";

    private const string Program = """
        using Tenure;

        var builder = Host.CreateApplicationBuilder(args);
        builder.Services.AddFencedDirectory("reports");
        builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UseEtcd("http://127.0.0.1:2379"))
            .AddJob<NightlyReport>("nightly-report", "30 2 * * *", (report, lost) => report.RunAsync(lost));
        await builder.Build().RunAsync();

        sealed class NightlyReport(FencedDirectory reports)
        {
            public async Task RunAsync(CancellationToken lost)
            {
                byte[] report = "day,total\n"u8.ToArray();
                await reports.WriteAsync("result.csv", report, Leadership.Current!.Token, lost);
            }
        }
        """;

    [SkippableFact]
    public async Task Whoever_types_what_the_page_says_has_a_worker_that_elects_and_fences()
    {
        await Package.BuildAllAsync();
        using Newcomer user = await Newcomer.ArriveAsync();
        await using TenureCluster tenure = await TenureCluster.StartAsync();
        user.Environment["ETCDCTL_ENDPOINTS"] = tenure.Endpoints;
        IReadOnlyList<string> scripts = ReadmeText.Blocks("sh", Page);
        var clock = Stopwatch.StartNew();

        await user.TypeAsync(".", $"git clone --quiet --shared '{SourceTree.Root}' clone");
        // As if the clone had built the packages itself.
        Directory.CreateSymbolicLink(user["clone/artifacts"], Path.Combine(SourceTree.Root, "artifacts"));
        await user.TypeAsync("clone", scripts[0].Replace("./pack\n", "", StringComparison.Ordinal));
        foreach (string script in scripts.Skip(1)) await user.TypeAsync("work", script);
        (await File.ReadAllTextAsync(user["work/reports/today.txt"])).ShouldNotBeEmpty();

        await user.TypeAsync("work", "dotnet new worker\ndotnet add package Tenure.Etcd\n");
        await WriteProgramAsync(user, tenure);
        await user.TypeAsync("work", "dotnet build");
        await WorkerWritesAsync(user, tenure, "work", "dotnet", user["work/bin/Debug/net11.0/work.dll"]);
        report.WriteLine($"The first minute took {clock.Elapsed.TotalSeconds:F0} s.");

        if (!TestRun.IsLong) return;

        // The same program on etcd itself, and compiled natively. Another cluster counts its tokens from the beginning,
        // so this worker needs a fence of its own.
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync();
        await user.TypeAsync("etcd", scripts.Single(script => script.Contains("fence provision", StringComparison.Ordinal)));
        await WriteProgramAsync(user, etcd);
        await user.TypeAsync(
            "work",
            "dotnet publish --use-current-runtime --output native -p:PublishAot=true -p:IlcTreatWarningsAsErrors=true");
        await WorkerWritesAsync(user, etcd, "etcd", user["work/native/work"]);
    }

    /// <summary>Writes the program, with the address of a cluster that runs.</summary>
    private static Task WriteProgramAsync(Newcomer user, EtcdCompatibleCluster cluster) => File.WriteAllTextAsync(
        user["work/Program.cs"],
        Program.Replace("http://127.0.0.1:2379", cluster.Members[0].ClientUrl, StringComparison.Ordinal));

    private static async Task WorkerWritesAsync(
        Newcomer user, EtcdCompatibleCluster cluster, string folder, string program, params string[] arguments)
    {
        await using ChildProcess worker = ChildProcess.Start(program, arguments, user.Environment, user[folder]);
        await worker.Output.WaitForAsync(line => line.Contains("Application started", StringComparison.Ordinal), "the start");
        user.Environment["ETCDCTL_ENDPOINTS"] = cluster.Members[0].ClientUrl;

        // The command refuses a job that the worker has not stored yet.
        await user.TypeAsync(folder, "until tenure schedule nightly-report --backend etcd --run-now; do sleep 1; done");
        await Eventually.IsTrueAsync(
            "the worker has written result.csv", () => !worker.HasExited && File.Exists(user[$"{folder}/reports/result.csv"]));
    }
}
