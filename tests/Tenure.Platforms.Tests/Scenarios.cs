using System.Text.Json.Nodes;

namespace Tenure.Platforms.Tests;

/// <summary>What users do on each platform.</summary>
internal static class Scenarios
{
    public const string Berlin = "Europe/Berlin";

    /// <summary>A leader is killed. The standby takes over, is refused with the former token, runs the job, and stops.</summary>
    /// <returns>The name of the job.</returns>
    public static async Task<string> TakeOverAsync(PostgresServer database, Machine first, Machine second, string zone = Berlin)
    {
        string election = await ProvisionAsync(database);
        string[] replica = ["replica", database.ConnectionString, election, EachSecondOfThisHour(zone), zone];
        await using ChildProcess leader = await first.StartAsync(Machine.Service, replica);
        FencingToken former = FencingToken.Parse(await leader.ReadAsync("wrote "));
        await leader.ReadAsync("ran the job");
        await using ChildProcess standby = await second.StartAsync(Machine.Service, [.. replica, $"{former}"]);
        await standby.ReadAsync($"'{election}': ready for a fast takeover");

        first.Send(leader, Signal.Kill);

        FencingToken next = FencingToken.Parse(await standby.ReadAsync("wrote "));
        next.Number.ShouldBeGreaterThan(former.Number);
        standby.Output.Lines.ShouldContain($"refused {former}");
        (await database.AskAsync($"SELECT count(*) FROM {election} WHERE token = {former.Number}")).ShouldBe(1L);
        (await database.AskAsync($"SELECT count(*) FROM {election} WHERE token = {next.Number}")).ShouldBe(1L);
        await standby.ReadAsync("ran the job");
        await StopAsync(second, standby, exitCode: 0);
        standby.Output.Lines.ShouldContain("stopped");
        return $"job_{election}";
    }

    /// <summary>A server stores a key, is killed, still has the key after a restart, and stops.</summary>
    public static async Task ServeAsync(Machine machine)
    {
        using PortLease clients = PortLease.Take(), peers = PortLease.Take();
        (string url, string peerUrl) = ($"http://127.0.0.1:{clients.Number}", $"http://127.0.0.1:{peers.Number}");
        string[] serve =
        [
            "serve", "--data-dir", machine.PathOf("member"), "--listen-client-urls", url, "--advertise-client-urls", url,
            "--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", peerUrl,
        ];
        await using (ChildProcess killed = await machine.StartAsync(Machine.Tenure, serve))
        {
            await PostAsync(killed, $"{url}/v3/kv/put", """{ "key": "a2V5", "value": "dmFsdWU=" }""");
            machine.Send(killed, Signal.Kill);
            await killed.WaitForExitAsync();
        }

        await using ChildProcess server = await machine.StartAsync(Machine.Tenure, serve);

        JsonNode range = await PostAsync(server, $"{url}/v3/kv/range", """{ "key": "a2V5" }""");
        ((string?)range["kvs"]?[0]?["value"]).ShouldBe("dmFsdWU=");
        await StopAsync(machine, server, exitCode: 0);
    }

    /// <summary><c>tenure run</c> elects in a directory, and starts a command with its token.</summary>
    public static async Task RunAsync(Machine machine)
    {
        CommandOutput run = await machine.RunAsync(
            Machine.Tenure, RunArguments(machine, "--backend", "local"), $"XDG_STATE_HOME={machine.PathOf("state")}");

        run.ShouldSucceed();
        run.Text.ShouldMatch("^token [1-9][0-9]*$");
    }

    public static string[] RunArguments(Machine machine, params string[] flags) =>
        ["run", "report", "--lease", "120", .. flags, "--", .. machine.CommandOf(Machine.Service), "token"];

    /// <summary>Creates a fence and a table for a new election, and returns its name.</summary>
    public static async Task<string> ProvisionAsync(PostgresServer database)
    {
        string election = $"report_{Guid.NewGuid():N}";
        await database.AskAsync(new TenureTables { Fences = [election] }.Script(SqlDialect.PostgreSql));
        await database.AskAsync($"CREATE TABLE {election} (token bigint)");
        return election;
    }

    /// <summary>A replica that took the hours of Berlin for those of UTC would have no tick now.</summary>
    public static string EachSecondOfThisHour(string zone)
    {
        IEnumerable<int> hours = Enumerable.Range(0, 2)
            .Select(step => TimeZoneInfo.ConvertTimeBySystemTimeZoneId(DateTime.UtcNow.AddMinutes(15 * step), zone).Hour);
        return $"* * {string.Join(',', hours.Distinct())} * * *";
    }

    public static async Task StopAsync(Machine machine, ChildProcess process, int exitCode)
    {
        machine.Send(process, machine.Stop);
        (await process.WaitForExitAsync()).ShouldBe(exitCode, Describe(process));
        process.Errors.ToString().ShouldNotContain("Unhandled");
    }

    /// <summary>Waits for a line with this text, and returns what follows it. Fails at once if the process ends without one.</summary>
    public static async Task<string> ReadAsync(this ChildProcess process, string start)
    {
        Task<string> line = process.Output.WaitForAsync(Matches, start);
        await Task.WhenAny(line, process.WaitForExitAsync(Eventually.ProcessDeadline + Eventually.Deadline));
        if (process.HasExited) process.Output.Lines.Any(Matches).ShouldBeTrue($"It ended without '{start}'. {Describe(process)}");
        return (await line).Split(start, 2)[^1];

        bool Matches(string text) => text.Contains(start, StringComparison.Ordinal);
    }

    private static async Task<JsonNode> PostAsync(ChildProcess server, string url, string request)
    {
        using HttpClient client = new();
        return await Eventually.HasAsync(url, async cancellationToken =>
        {
            server.HasExited.ShouldBeFalse(Describe(server));
            using StringContent content = new(request);
            using HttpResponseMessage response = await client.PostAsync(url, content, cancellationToken);
            return JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancellationToken));
        });
    }

    private static string Describe(ChildProcess process) => $"The process wrote:\n{process.Output}\n{process.Errors}";
}
