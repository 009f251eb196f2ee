using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace Tenure.Testing;

/// <summary>An election with its beacon, a job and a group, as a release left them in one store, under this version.</summary>
/// <remarks>tools/release/keep-release.sh runs this test with TENURE_KEEP. Then the release fills the store, which is exported.</remarks>
/// <param name="export">The name of the store's file in a release's folder <c>stores</c>.</param>
public abstract class StoredRecordSuite(string export)
{
    /// <summary>The names in the store.</summary>
    protected const string Election = "kept", Job = "kept-job", Group = "kept-group";

    private const int BeaconPort = 20947;
    private const string Work = "echo $TENURE_TOKEN; exec sleep 600";

    private static readonly string[] Schedule = ["--schedule", "0 0 29 2 *", "--time-zone", "Europe/Berlin"];
    private static readonly string[] Partitions = ["--partitions", "2", "--settle-time", "0"];

    private string _command = TenureCommand.File;
    private string[] _place = [];

    public static TheoryData<string> Releases => Released.Keeping is { } commit ? [commit] : Released.With("stores");

    /// <summary>False if tokens are a counter of the server, which an export lacks.</summary>
    protected virtual bool ExportsTokens => true;

    protected virtual bool HasBeacons => true;

    /// <summary>The arguments of tools/release/Fences.cs, if the store can have fences.</summary>
    protected virtual string[]? FenceArguments => null;

    [SkippableTheory]
    [MemberData(nameof(Releases))]
    public async Task All_that_a_release_stored_is_read_and_continued(string commit)
    {
        Released release = new(commit);
        string data = release[$"stores/{export}"], expectations = Path.ChangeExtension(data, "expected.json");
        _place = await StartAsync();
        if (Released.Keeping is not null)
        {
            _command = release.Command;
            await File.WriteAllTextAsync(expectations, $"{(await FillAsync()).ToJsonString()}\n");
            await ExportAsync(data);
            return;
        }

        await ImportAsync(data);
        JsonNode expected = JsonNode.Parse(await File.ReadAllTextAsync(expectations))!;
        await CheckElectionAsync((long)expected["token"]!);
        await CheckJobAsync(expected["job"]!);
        await CheckGroupAsync(expected["group"]!);
        await CheckFencesAsync();
    }

    /// <summary>Starts an empty store, and returns the options that name it.</summary>
    protected abstract Task<string[]> StartAsync();

    protected abstract Task ExportAsync(string file);

    protected abstract Task ImportAsync(string file);

    protected virtual Task CheckFencesAsync() => Task.CompletedTask;

    /// <summary>Checks a fence whose highest token is 34.</summary>
    protected static async Task CheckFenceAsync(IFence fence, string scope)
    {
        (await Should.ThrowAsync<FenceRefusedException>(fence.RaiseAsync(FencingToken.Create(scope, 33, "worker"))))
            .Highest.ShouldBe(FencingToken.Create(scope, 34, "worker"));
        await fence.RaiseAsync(FencingToken.Create(scope, 35, "worker"));
    }

    /// <summary>Returns what the release itself reports.</summary>
    private async Task<JsonObject> FillAsync()
    {
        using PortLease port = await PortLease.TakeAsync(BeaconPort);
        await using ChildProcess leader = Run(Election, ["--fast-takeover-endpoint", $"127.0.0.1:{BeaconPort}"]);
        long token = await TokenAsync(leader);
        if (HasBeacons)
        {
            await using ChildProcess standby = Run(Election, ["--fast-takeover-endpoint", "127.0.0.1:0"]);
            await TakeoverCandidates.NoticeAsync(standby, "ready for a fast takeover");
            await StopAsync(standby);
        }

        await StopAsync(leader);
        await RunJobAsync();
        await AskAsync("schedule", Job, "--pause");
        await RunGroupAsync();
        if (FenceArguments is { } arguments)
            (await Command.RunAsync("dotnet", [Environment.GetEnvironmentVariable("TENURE_KEEP_FENCES")!, .. arguments])).ShouldSucceed();
        return new() { ["token"] = token, ["job"] = await AskAsync("schedule", Job), ["group"] = await AskAsync("partitions", Group) };
    }

    private async Task CheckElectionAsync(long lastToken)
    {
        await using ChildProcess leader = Run(Election, []);
        (await TokenAsync(leader)).ShouldBeGreaterThan(ExportsTokens ? lastToken : 0);
        if (!HasBeacons) return;

        // This leader publishes no beacon, so a standby finds that of the release, and connects to its port.
        using PortLease port = await PortLease.TakeAsync(BeaconPort);
        using TcpListener beacon = new(IPAddress.Loopback, BeaconPort);
        beacon.Start();
        await using ChildProcess standby = Run(Election, ["--fast-takeover-endpoint", "127.0.0.1:0"]);
        using Socket connection = await beacon.AcceptSocketAsync().WaitAsync(Eventually.Deadline);
    }

    private async Task CheckJobAsync(JsonNode expected)
    {
        ShouldHave(await AskAsync("schedule", Job), expected);
        await RunJobAsync();
        (await AskAsync("schedule", Job))["runs"]!.AsArray().Count.ShouldBe(2);
    }

    private async Task CheckGroupAsync(JsonNode expected)
    {
        ShouldHave(await AskAsync("partitions", Group), expected);
        (await RunGroupAsync()).ShouldBeGreaterThan((long)expected["version"]!);
    }

    private async Task RunJobAsync()
    {
        await using ChildProcess job = Run(Job, Schedule, "echo $TENURE_TOKEN");
        await TakeoverCandidates.NoticeAsync(job, "this candidate runs");
        await AskAsync("schedule", Job, "--run-now");
        await TokenAsync(job);
        await StopAsync(job);
    }

    private async Task<long> RunGroupAsync()
    {
        await using ChildProcess member = Run(Group, Partitions);
        long token = await TokenAsync(member);
        await StopAsync(member);
        return token;
    }

    private ChildProcess Run(string name, string[] options, string work = Work) => ChildProcess.Start(
        TenureCommand.ProgramOf(_command),
        [_command, "run", name, .. _place, "--candidate", "worker", "--lease", "60", .. options, "--", "sh", "-c", work]);

    private async Task<JsonNode> AskAsync(params string[] arguments)
    {
        CommandOutput output = await Command.RunAsync(TenureCommand.ProgramOf(_command), [_command, .. arguments, .. _place, "--json"]);
        output.ShouldSucceed();
        return JsonNode.Parse(output.Text)!;
    }

    /// <summary>A later version may report further fields.</summary>
    private static void ShouldHave(JsonNode found, JsonNode expected)
    {
        foreach ((string field, JsonNode? value) in expected.AsObject())
            (found[field]?.ToJsonString()).ShouldBe(value?.ToJsonString(), field);
    }

    private static async Task<long> TokenAsync(ChildProcess run) =>
        long.Parse((await run.Output.WaitForLinesAsync(1))[0], CultureInfo.InvariantCulture);

    private static Task<int> StopAsync(ChildProcess run)
    {
        run.Send(Signal.Terminate);
        return run.WaitForExitAsync();
    }
}
