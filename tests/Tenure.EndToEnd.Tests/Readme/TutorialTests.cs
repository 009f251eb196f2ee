using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Npgsql;
using Tenure.EndToEnd.Tests.Packages;

namespace Tenure.EndToEnd.Tests.Readme;

/// <summary>
/// Follows the README's installation and the tutorial like a new user. Only the ports, the process id and the connection
/// string differ from the page.
/// </summary>
public sealed partial class TutorialTests
{
    private const string Page = "docs/start/tutorial.md";

    /// <summary>The files that the page names, in the order of its blocks of C#.</summary>
    private static readonly string[] Files = ["ShopContext.cs", "NightlyReport.cs", "Program.cs"];

    [SkippableFact]
    public async Task Whoever_follows_the_tutorial_sees_a_takeover_and_a_refused_write()
    {
        using Newcomer user = await Newcomer.ArriveAsync();
        await using PostgresServer postgres = await PostgresServer.StartAsync();
        user.Environment["ConnectionStrings__shop"] = $"{postgres.ConnectionString};Database=shop";
        await BuildAsync(user);
        IReadOnlyList<string> console = [.. ReadmeText.Blocks("console", Page).Select(block => block.Replace("$ ", ""))];
        string[] starts = console[0].Split('\n', StringSplitOptions.RemoveEmptyEntries);
        await using Replica first = await Replica.StartAsync(user, starts[0]);
        await using Replica second = await Replica.StartAsync(user, starts[1]);
        await using Replica third = await Replica.StartAsync(user, starts[2]);
        Replica[] replicas = [first, second, third];
        using HttpClient client = new();
        (await client.GetStringAsync($"{first.Url}/tenure")).ShouldContain("<title>");
        string runNow = console[1].Replace("http://localhost:5001", first.Url);

        await KillConnectionOfTickAsync(user.Environment["ConnectionStrings__shop"], () => user.TypeAsync("Shop", runNow));
        await Eventually.IsTrueAsync("the first run has succeeded", async token =>
            (await client.GetStringAsync($"{first.Url}/tenure/api/job?name=report", token)).Contains("\"Succeeded\""));
        replicas.Sum(replica => replica.Runs.Length).ShouldBe(1, "the strategy has retried within the run");
        int[] earlier = [.. replicas.Select(replica => replica.Runs.Length)];
        await user.TypeAsync("Shop", runNow);
        Replica frozen = await Eventually.HasAsync("the second run has begun", _ =>
            Task.FromResult(replicas.Where((replica, index) => replica.Runs.Length > earlier[index]).FirstOrDefault()));
        string process = frozen.Runs[^1];
        Replica other = replicas.First(replica => replica != frozen);
        await user.TypeAsync("Shop", console[2].Replace("4711", process));
        await Eventually.IsTrueAsync("another replica has written the report", async _ => (await ReportsAsync(other)).Length == 2);
        await user.TypeAsync("Shop", console[3].Replace("4711", process));

        await frozen.Process.Output.WaitForAsync(line => line.Contains("refused", StringComparison.Ordinal), "the write is refused");
        Report[] reports = await ReportsAsync(frozen);
        reports.Select(report => report.Tick).Distinct().Count().ShouldBe(2);
        reports.Length.ShouldBe(2);
        $"{reports.MaxBy(report => report.Tick)!.Process}".ShouldNotBe(process);
        await Eventually.IsTrueAsync("all is well", async token => await client.GetStringAsync($"{other.Url}/health", token) == "Healthy");

        async Task<Report[]> ReportsAsync(Replica replica) => (await client.GetFromJsonAsync<Report[]>($"{replica.Url}/reports"))!;
    }

    /// <summary>A lock on the table holds the tick's transaction at its insertion.</summary>
    private static async Task KillConnectionOfTickAsync(string database, Func<Task> startTick)
    {
        await using NpgsqlConnection connection = new($"{database};Pooling=false");
        await connection.OpenAsync();
        await using NpgsqlCommand block = new("BEGIN; LOCK \"Reports\" IN SHARE MODE", connection);
        await block.ExecuteNonQueryAsync();
        await startTick();
        await using NpgsqlCommand kill = new(
            "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE relation = '\"Reports\"'::regclass AND NOT granted", connection);
        await Eventually.IsTrueAsync("the tick has lost its connection", async token => await kill.ExecuteScalarAsync(token) is true);
    }

    private static async Task BuildAsync(Newcomer user)
    {
        // As if the user's clone had built the packages.
        Directory.CreateDirectory(user["clone"]);
        Directory.CreateSymbolicLink(user["clone/artifacts"], Path.Combine(SourceTree.Root, "artifacts"));
        string installation = ReadmeText.Blocks("sh").ShouldHaveSingleItem();
        await user.TypeAsync("clone", installation.Replace("./pack libraries\n", "", StringComparison.Ordinal));

        IReadOnlyList<string> scripts = ReadmeText.Blocks("sh", Page);
        await user.TypeAsync(".", scripts[0]);
        await File.WriteAllTextAsync(user["Shop/appsettings.Development.json"], ReadmeText.Blocks("json", Page).ShouldHaveSingleItem());
        foreach ((string file, string code) in Files.Zip(ReadmeText.Blocks("csharp", Page)))
            await File.WriteAllTextAsync(user[$"Shop/{file}"], code);
        await user.TypeAsync("Shop", scripts[1]);
    }

    [GeneratedRegex(@"Process (\d+) computes the report")]
    private static partial Regex RunLine();

    private sealed record Report(DateTimeOffset Tick, int Process);

    private sealed record Replica(ChildProcess Process, PortLease Port) : IAsyncDisposable
    {
        public string Url => $"http://localhost:{Port.Number}";

        /// <summary>The process id that each run has logged.</summary>
        public string[] Runs =>
            [.. Process.Output.Lines.Select(line => RunLine().Match(line)).Where(run => run.Success).Select(run => run.Groups[1].Value)];

        public static async Task<Replica> StartAsync(Newcomer user, string command)
        {
            PortLease port = PortLease.Take();
            string[] words = [.. command.Split(' ')[..^1], $"http://localhost:{port.Number}"];
            ChildProcess process = ChildProcess.Start("setsid", words, user.Environment, user["Shop"]);
            await process.Output.WaitForAsync(line => line.Contains("Application started", StringComparison.Ordinal), "the start");
            return new Replica(process, port);
        }

        public async ValueTask DisposeAsync()
        {
            // The service is a child of the SDK's process, in the group that setsid has made.
            await Command.RunAsync("kill", ["-KILL", "--", $"-{Process.Id}"]);
            await Process.DisposeAsync();
            Port.Dispose();
        }
    }
}
