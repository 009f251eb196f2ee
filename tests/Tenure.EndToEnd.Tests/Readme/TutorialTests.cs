using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;
using Tenure.EndToEnd.Tests.Packages;

namespace Tenure.EndToEnd.Tests.Readme;

/// <summary>
/// Follows the README's installation and the tutorial like a new user. Only the ports, the process id and the connection
/// string differ from the page.
/// </summary>
public sealed partial class TutorialTests
{
    private const string Page = "docs/start/tutorial.md";

    private static readonly IReadOnlyList<string> Scripts = ReadmeText.Blocks("sh", Page), Code = ReadmeText.Blocks("csharp", Page);

    [SkippableFact]
    public async Task Whoever_follows_the_tutorial_sees_a_takeover_and_a_refused_write()
    {
        using Newcomer user = await Newcomer.ArriveAsync();
        await CreateProjectAsync(user);

        await RunReplicasAsync(user);
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task The_last_step_gives_the_same_on_PostgreSQL()
    {
        using Newcomer user = await Newcomer.ArriveAsync();
        await using PostgresServer postgres = await PostgresServer.StartAsync();
        await CreateProjectAsync(user);
        await user.TypeAsync("Shop", Scripts[2]);
        string npgsql = Code[2].Replace("Host=localhost;Database=shop;Username=postgres", $"{postgres.ConnectionString};Database=shop");
        await SwitchDatabaseAsync(user, npgsql);

        await RunReplicasAsync(user);

        (await postgres.AskAsync("SELECT count(*) FROM pg_database WHERE datname = 'shop'")).ShouldBe(1L);
    }

    [SkippableTheory]
    [Trait("Category", "All")]
    [InlineData("Pomelo.EntityFrameworkCore.MySql --version 9.0.0", "use Microting.EntityFrameworkCore.MySql")]
    [InlineData("Microting.EntityFrameworkCore.MySql --version 10.0.12", "give all of EF Core's packages the major version")]
    public async Task With_a_provider_for_an_earlier_EF_Core_the_service_stops_and_says_what_works(string package, string advice)
    {
        using Newcomer user = await Newcomer.ArriveAsync();
        await CreateProjectAsync(user);
        using PortLease unused = PortLease.Take();
        await SwitchDatabaseAsync(user, $"""
            builder.Services.AddDbContext<ShopContext>(options =>
                options.UseMySql("Server=127.0.0.1;Port={unused.Number}", new MySqlServerVersion(new Version(8, 4))));
            """);
        await user.TypeAsync("Shop", $"dotnet add package {package}; dotnet build --output out");

        CommandOutput start = await Command.RunAsync(
            "dotnet", ["out/Shop.dll", "--environment", "Development", "--urls", "http://127.0.0.1:0"], workingDirectory: user["Shop"]);

        start.ErrorText.ShouldContain($"does not support this EF Core; {advice}");
    }

    private static async Task RunReplicasAsync(Newcomer user)
    {
        await user.TypeAsync("Shop", Scripts[1]);
        IReadOnlyList<string> console = [.. ReadmeText.Blocks("console", Page).Select(block => block.Replace("$ ", ""))];
        string[] starts = console[0].Split('\n', StringSplitOptions.RemoveEmptyEntries);
        await using Replica first = await Replica.StartAsync(user, starts[0]);
        await using Replica second = await Replica.StartAsync(user, starts[1]);
        await using Replica third = await Replica.StartAsync(user, starts[2]);
        Replica[] replicas = [first, second, third];
        using HttpClient client = new();
        (await client.GetStringAsync($"{first.Url}/tenure")).ShouldContain("<title>");
        string runNow = console[1].Replace("http://localhost:5001", first.Url);

        await user.TypeAsync("Shop", runNow);
        await Eventually.IsTrueAsync("the first run has succeeded", async token =>
            (await client.GetStringAsync($"{first.Url}/tenure/api/job?name=report", token)).Contains("\"Succeeded\""));
        replicas.Sum(replica => replica.Runs.Length).ShouldBe(1);
        int[] earlier = [.. replicas.Select(replica => replica.Runs.Length)];
        await user.TypeAsync("Shop", runNow);
        Replica frozen = await Eventually.HasAsync("the second run has begun", _ =>
            Task.FromResult(replicas.Where((replica, index) => replica.Runs.Length > earlier[index]).FirstOrDefault()));
        string process = frozen.Runs[^1];
        Replica other = replicas.First(replica => replica != frozen);
        await OutsideSqliteTransactionsAsync(user["Shop"], () => user.TypeAsync("Shop", console[2].Replace("4711", process)));
        await Eventually.IsTrueAsync("another replica has written the report", async _ => (await ReportsAsync(other)).Length == 2);
        await user.TypeAsync("Shop", console[3].Replace("4711", process));

        await frozen.Process.Output.WaitForAsync(line => line.Contains("refused", StringComparison.Ordinal), "the write is refused");
        Report[] reports = await ReportsAsync(frozen);
        reports.Select(report => report.Night).Distinct().Count().ShouldBe(2);
        reports.Length.ShouldBe(2);
        $"{reports.MaxBy(report => report.Night)!.Process}".ShouldNotBe(process);
        await Eventually.IsTrueAsync("all is well", async token => await client.GetStringAsync($"{other.Url}/health", token) == "Healthy");

        async Task<Report[]> ReportsAsync(Replica replica) => (await client.GetFromJsonAsync<Report[]>($"{replica.Url}/reports"))!;
    }

    /// <summary>A replica that is frozen in a short write would block the others. The page tells its reader to try again.</summary>
    private static async Task OutsideSqliteTransactionsAsync(string folder, Func<Task> freeze)
    {
        await using SqliteConnection connection = new("Data Source=:memory:");
        await connection.OpenAsync();
        IEnumerable<string> files = Directory.GetFiles(folder, "*.db").OrderBy(file => file.Length);
        await using SqliteCommand block = new(
            $"{string.Concat(files.Select((file, index) => $"ATTACH '{file}' AS file{index}; "))}BEGIN EXCLUSIVE", connection);
        await block.ExecuteNonQueryAsync();
        await freeze();
    }

    internal static Task SwitchDatabaseAsync(Newcomer user, string code) =>
        File.WriteAllLinesAsync(user["Shop/Program.cs"], Code[1].Split('\n').Select(line => line.Contains("UseSqlite") ? code : line));

    internal static async Task CreateProjectAsync(Newcomer user)
    {
        // As if the user's clone had built the packages.
        Directory.CreateDirectory(user["clone"]);
        Directory.CreateSymbolicLink(user["clone/artifacts"], Path.Combine(SourceTree.Root, "artifacts"));
        string installation = ReadmeText.Blocks("sh")[0];
        await user.TypeAsync("clone", installation.Replace("./pack libraries && ", "", StringComparison.Ordinal));

        await user.TypeAsync(".", Scripts[0]);
        await File.WriteAllTextAsync(user["Shop/NightlyReport.cs"], Code[0]);
        await File.WriteAllTextAsync(user["Shop/Program.cs"], Code[1]);
    }

    [GeneratedRegex(@"Process (\d+) computes the report")]
    private static partial Regex RunLine();

    internal sealed record Report(DateTimeOffset Night, int Process);

    internal sealed record Replica(ChildProcess Process, PortLease Port) : IAsyncDisposable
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
