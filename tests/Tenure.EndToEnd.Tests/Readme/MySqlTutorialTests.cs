using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Tenure.EndToEnd.Tests.Packages;
using static Tenure.EndToEnd.Tests.Readme.TutorialTests;

namespace Tenure.EndToEnd.Tests.Readme;

[Trait("Category", "All")]
public sealed class TutorialOnMySqlTests() : MySqlTutorialTests(MySqlServer.StartDefaultMySqlAsync, "8.4.2-mysql");

[Trait("Category", "All")]
public sealed class TutorialOnMariaDbTests() : MySqlTutorialTests(MySqlServer.StartDefaultMariaDbAsync, "10.11.19-mariadb");

/// <summary>
/// Moves the tutorial to a server with its default settings, with the user and the code of the manual's page on MySQL. Only the
/// address, the server's version and the timeout of a connection differ from the page.
/// </summary>
public abstract class MySqlTutorialTests(Func<Task<MySqlServer>> startServer, string version) : IAsyncLifetime
{
    private static readonly ManualPage Page = new("docs/backends/sql.md");
    private static readonly HttpClient Client = new();

    private readonly ConcurrentQueue<string> _failures = [];
    private readonly List<Replica> _started = [];

    /// <summary>The replicas to which a load balancer would send requests.</summary>
    private readonly Dictionary<Replica, Requests> _live = [];

    private int _ticks;

    private string AnyUrl => _live.Keys.First().Url;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (Requests requests in _live.Values) requests.Abandon();
        foreach (Replica replica in _started) await replica.DisposeAsync();
    }

    [SkippableTheory]
    [InlineData("Set up MySQL or MariaDB")]
    [InlineData("Oracle's provider")]
    public async Task No_request_fails_and_each_tick_has_one_report_through_a_pause_a_kill_and_a_deployment(string section)
    {
        await using MySqlServer server = await startServer();
        using Newcomer user = await Newcomer.ArriveAsync();
        await SetUpAsync(user, server, section);
        Replica[] first = await Task.WhenAll(StartAsync(user), StartAsync(user), StartAsync(user));
        // The table is locked nearly all the time, so that requests are in flight in the database, and need little CPU time.
        await using ChildProcess locks = ChildProcess.Start(
            "bash", ["-c", $"exec {server.Client} shop < <(yes 'LOCK TABLES Reports WRITE; DO SLEEP(0.2); UNLOCK TABLES;')"]);
        foreach (Replica replica in first) Serve(replica);

        await RunTickAsync(PauseAsync);
        await RunTickAsync(runner => KillAsync(user, runner));
        await RunTickAsync(runner => DeployAsync(user, runner));
        await RunLastTickAgainAsync();

        foreach ((Replica replica, Requests requests) in _live)
        {
            await Eventually.IsTrueAsync("all is well", async token =>
                await Client.GetStringAsync($"{replica.Url}/health", token) == "Healthy");
            await requests.DrainAsync();
        }

        locks.HasExited.ShouldBeFalse($"{locks.Errors}");
        _failures.ShouldBeEmpty();
    }

    private async Task SetUpAsync(Newcomer user, MySqlServer server, string section)
    {
        (await Command.RunAsync("sh", ["-c", server.Client], Page.Blocks("sql")[0])).ShouldSucceed();
        await CreateProjectAsync(user);
        const string Removal = "dotnet remove package Microsoft.EntityFrameworkCore.Sqlite";
        (await File.ReadAllTextAsync(Path.Combine(SourceTree.Root, "docs/backends/sql.md"))).ShouldContain(Removal);
        await user.TypeAsync("Shop", $"{Removal}\n{Page.Blocks("sh", section)[0]}");
        IReadOnlyList<string> code = Page.Blocks("csharp", section);
        // A pause that outlasts this timeout breaks the sessions that Oracle's driver is opening, also without Tenure.
        string address = $"127.0.0.1;Port={server.Port};Connection Timeout=600";
        await SwitchDatabaseAsync(user, code[0].Replace("localhost", address).Replace("8.4.2-mysql", version));
        string job = user["Shop/NightlyReport.cs"];
        // The first section goes on with a registration and a job, for which the tutorial has its own.
        if (code is [_, var record]) await File.WriteAllLinesAsync(job, [.. (await File.ReadAllLinesAsync(job))[..^1], record]);
        await user.TypeAsync("Shop", "dotnet build --output out");
    }

    /// <summary>Without the SDK's process around it, so that signals reach the service.</summary>
    private async Task<Replica> StartAsync(Newcomer user)
    {
        Replica replica = await Replica.StartAsync(user, "dotnet out/Shop.dll --environment Development --urls URL");
        lock (_started) _started.Add(replica);
        return replica;
    }

    private void Serve(Replica replica) => _live.Add(replica, new Requests($"{replica.Url}/reports", _failures));

    private Requests Withdraw(Replica replica)
    {
        _live.Remove(replica, out Requests? requests);
        return requests!;
    }

    /// <summary>Runs the job, and disturbs its replica after the job's check and before its write.</summary>
    private async Task RunTickAsync(Func<Replica, Task> disturb)
    {
        Dictionary<Replica, int> earlier = _live.Keys.ToDictionary(replica => replica, replica => replica.Runs.Length);
        // The replica that is asked usually runs the job. So the next leader has a predecessor that still serves requests.
        Replica asked = earlier.MinBy(replica => replica.Value).Key;
        (await Client.PostAsJsonAsync($"{asked.Url}/tenure/api/jobs/run", new { name = "report" })).EnsureSuccessStatusCode();
        _ticks++;

        await disturb(await Eventually.HasAsync("the run has begun", _ =>
            Task.FromResult(earlier.Keys.FirstOrDefault(replica => replica.Runs.Length > earlier[replica]))));

        await WaitForSuccessesAsync(_ticks);
        await ShouldHaveOneReportForEachTickAsync();
    }

    /// <summary>The job's own check must find its report, as it must after a crash that follows the commit.</summary>
    private async Task RunLastTickAgainAsync()
    {
        string tick = (await WaitForSuccessesAsync(_ticks))[0];
        (await Client.PostAsJsonAsync($"{AnyUrl}/tenure/api/jobs/run-again", new { name = "report", tick })).EnsureSuccessStatusCode();
        await WaitForSuccessesAsync(_ticks + 1);
        await ShouldHaveOneReportForEachTickAsync();
    }

    private async Task ShouldHaveOneReportForEachTickAsync()
    {
        Report[] reports = (await Client.GetFromJsonAsync<Report[]>($"{AnyUrl}/reports"))!;
        reports.Length.ShouldBe(_ticks);
        reports.Select(report => report.Night).ShouldBeUnique();
    }

    /// <summary>Returns the ticks of the runs that have succeeded, the latest first.</summary>
    private Task<string[]> WaitForSuccessesAsync(int count) => Eventually.HasAsync(
        $"{count} runs have succeeded",
        async token =>
        {
            JsonNode job = (await Client.GetFromJsonAsync<JsonNode>($"{AnyUrl}/tenure/api/job?name=report", token))!;
            string[] ticks = [.. from run in job["runs"]!.AsArray() where $"{run["result"]}" == "Succeeded" select $"{run["tick"]}"];
            return ticks.Length >= count ? ticks : null;
        },
        TimeSpan.FromMilliseconds(250));

    private async Task PauseAsync(Replica runner)
    {
        Withdraw(runner).Abandon();
        runner.Process.Send(Signal.Stop);
        await WaitForSuccessesAsync(_ticks);
        runner.Process.Send(Signal.Continue);
        Serve(runner);
        await runner.Process.Output.WaitForAsync(line => line.Contains("refused", StringComparison.Ordinal), "the write is refused");
    }

    private async Task KillAsync(Newcomer user, Replica runner)
    {
        Withdraw(runner).Abandon();
        runner.Process.Send(Signal.Kill);
        Serve(await StartAsync(user));
    }

    private async Task DeployAsync(Newcomer user, Replica runner)
    {
        foreach (Replica old in _live.Keys.OrderByDescending(replica => replica == runner).ToArray())
        {
            await Withdraw(old).DrainAsync();
            old.Process.Send(Signal.Terminate);
            Serve(await StartAsync(user));
            (await old.Process.WaitForExitAsync()).ShouldBe(0);
        }
    }

    /// <summary>Keeps four requests to one replica in flight, and collects their failures.</summary>
    private sealed class Requests
    {
        private readonly Task _clients;
        private volatile bool _isDraining;
        private volatile bool _isAbandoned;

        public Requests(string url, ConcurrentQueue<string> failures) =>
            _clients = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => RepeatAsync(url, failures)));

        public Task DrainAsync()
        {
            _isDraining = true;
            return _clients;
        }

        /// <summary>The replica is about to fail, and its open requests may fail with it.</summary>
        public void Abandon() => _isAbandoned = true;

        private async Task RepeatAsync(string url, ConcurrentQueue<string> failures)
        {
            while (!_isDraining && !_isAbandoned)
            {
                if (await FindFailureAsync(url) is { } failure && !_isAbandoned) failures.Enqueue($"{url}: {failure}");
            }
        }

        private static async Task<string?> FindFailureAsync(string url)
        {
            try
            {
                using HttpResponseMessage response = await Client.GetAsync(url);
                return response.IsSuccessStatusCode ? null : (await response.Content.ReadAsStringAsync()).Split('\n')[0];
            }
            catch (Exception exception) when (Eventually.IsNoResponse(exception))
            {
                return exception.Message;
            }
        }
    }
}
