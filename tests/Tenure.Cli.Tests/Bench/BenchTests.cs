using System.Text.Json.Nodes;
using System.Xml.Linq;
using Tenure.Testing;
using Tenure.Testing.Elections;

namespace Tenure.Cli.Tests.Bench;

/// <summary>Runs <c>tenure bench</c> against real servers. No test depends on how fast they are.</summary>
[Trait("Category", "All")]
public sealed class BenchTests
{
    private static readonly ManualPage Page = new("docs/cli/doctor.md");

    private static readonly string[] Once = ["--duration", "1", "--rounds", "1", "--json"];

    [SkippableFact]
    public async Task The_examples_of_the_manual_measure_Tenure_and_etcd_and_leave_only_the_users_data()
    {
        await using TenureCluster tenure = await TenureCluster.StartAsync(new(InMemory: true));
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync(new(InMemory: true));
        Etcdctl[] clients = [new(tenure.Endpoints), new(etcd.Endpoints)];
        foreach (Etcdctl client in clients) await client.RunAsync("put", "tenure-bench/mine", "kept");
        using TempFolder folder = new();
        Dictionary<string, string> variables = new() { ["ETCDCTL_ENDPOINTS"] = tenure.Endpoints, ["OTHER"] = etcd.Endpoints };
        string[] load = [.. "bench load --operations put --loads 4x8 --rate 200 --keys 100 --watchers 10".Split(' '), .. Once];

        CommandOutput[] outputs = await Task.WhenAll(
            Page.RunShellAsync(1, folder.FullName, variables),
            TenureCommand.RunAsync([.. load, "--endpoints", tenure.Endpoints]),
            TenureCommand.RunAsync("bench", "elections", "--handovers", "20", "--endpoints", tenure.Endpoints),
            Page.RunShellAsync(2, folder.FullName, variables));

        Page.Blocks("sh").Count.ShouldBe(5);
        foreach (CommandOutput output in outputs) output.ExitCode.ShouldBe(0, output.ErrorText);
        outputs.ShouldAllBe(output => !output.ErrorText.Contains('\e'));
        outputs[0].Text.ShouldMatch(@"p99.*\nput 16x1 .* - .*\nread 16x1 ");
        JsonNode paced = JsonNode.Parse(outputs[1].Text)!;
        ((string[])["succeeded", "refused", "dropped", "unsent"]).Sum(field => (long)paced[field]!).ShouldBe(200);
        outputs[2].Lines[1].ShouldStartWith("handover");
        outputs[3].Text.ShouldMatch(@"ratio\nput 4x1 +ours .*\nput 4x1 +other .*\nA ratio says how many times faster ours is than");
        XDocument.Load(folder["put.svg"]).Descendants().Count(element => element.Name.LocalName == "polyline").ShouldBe(2);
        foreach (Etcdctl client in clients)
        {
            (await client.RunAsync("get", "", "--prefix")).ShouldBe(["tenure-bench/mine", "kept"]);
            (await client.RunAsync("get", "tenure-bench/mine", "--rev", "2")).ShouldContain("kept");
            (await client.RunAsync("lease", "list")).ShouldBe(["found 0 leases"]);
        }
    }

    [SkippableFact]
    public async Task Large_values_pass_flow_control_and_stay_within_the_limit_of_writes()
    {
        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync(new(InMemory: true));

        CommandOutput output = await TenureCommand.RunAsync(
            "bench", "load", "--endpoints", etcd.Endpoints, "--operations", "put", "--loads", "1x4", "--value-size", "1000000",
            "--max-write", "10", "--duration", "3600", "--rounds", "1", "--json");

        output.ExitCode.ShouldBe(0, output.ErrorText);
        JsonNode result = JsonNode.Parse(output.Text)!;
        ((long)result["succeeded"]! + (long)result["refused"]!).ShouldBe(9);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task An_interrupted_load_deletes_its_keys_and_revokes_its_leases()
    {
        await using TenureCluster tenure = await TenureCluster.StartAsync(new(InMemory: true));
        Etcdctl client = new(tenure.Endpoints);
        await using ChildProcess bench = TenureCommand.Start(
            "bench", "load", "--endpoints", tenure.Endpoints, "--operations", "lease-grant", "--rate", "20", "--duration", "3600",
            "--keys", "100", "--leases", "3", "--watchers", "3");
        await Eventually.IsTrueAsync("the load has granted leases", async _ => (await client.RunAsync("lease", "list")).Count > 6);

        bench.Send(Signal.Interrupt);

        (await bench.WaitForExitAsync()).ShouldBe(130, $"{bench.Errors}");
        (await client.RunAsync("get", "", "--prefix")).ShouldBeEmpty();
        (await client.RunAsync("lease", "list")).ShouldBe(["found 0 leases"]);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task An_interrupted_set_up_revokes_only_the_leases_that_it_has_requested()
    {
        await using TenureCluster tenure = await TenureCluster.StartAsync(new(InMemory: true));
        Etcdctl client = new(tenure.Endpoints);
        await using ChildProcess bench = TenureCommand.Start("bench", "load", "--endpoints", tenure.Endpoints, "--leases", "1000000");
        await Eventually.IsTrueAsync("there are leases", async _ => (await client.RunAsync("lease", "list")).Count > 1);

        bench.Send(Signal.Interrupt);

        (await bench.WaitForExitAsync(TimeSpan.FromMinutes(5))).ShouldBe(130, $"{bench.Errors}");
        (await client.RunAsync("lease", "list")).ShouldBe(["found 0 leases"]);
        JsonNode status = JsonNode.Parse((await client.RunAsync("endpoint", "status", "--write-out", "json"))[0])!;
        ((long)status[0]!["Status"]!["raftIndex"]!).ShouldBeLessThan(1_000_000);
    }

    /// <summary>The full device stands in for a terminal that has closed.</summary>
    [SkippableFact]
    public async Task All_clusters_are_cleaned_up_if_messages_cannot_be_written()
    {
        await using TenureCluster tenure = await TenureCluster.StartAsync(new(InMemory: true));

        await Command.RunAsync(
            "sh",
            [
                "-c", "ulimit -c 0; exec \"$@\" 2>/dev/full", "sh", TenureCommand.Program, TenureCommand.File, "bench", "load",
                "--endpoints", tenure.Endpoints, "--against", tenure.Endpoints, "--operations", "read", "--loads", "1x1", "--rate", "5",
                .. Once,
            ]);

        Etcdctl client = new(tenure.Endpoints);
        (await client.RunAsync("get", "", "--prefix", "--rev", "3", "--keys-only")).Count(line => line.Length > 0).ShouldBe(2);
        (await client.RunAsync("get", "", "--prefix")).ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task By_default_a_load_leaves_the_cluster_below_its_quota()
    {
        await using TenureCluster tenure =
            await TenureCluster.StartAsync(new(InMemory: true), file: null, "--quota-backend-bytes", $"{8 << 20}");
        string[] load = ["bench", "load", "--endpoints", tenure.Endpoints, "--operations", "put", "--loads", "1x1", "--rounds", "1"];

        CommandOutput fitted = await TenureCommand.RunAsync([.. load, "--value-size", "500000", "--duration", "3600"]);
        CommandOutput refused = await TenureCommand.RunAsync([.. load, "--value-size", "500000", "--keys", "20"]);

        fitted.ExitCode.ShouldBe(0, fitted.ErrorText);
        fitted.ErrorText.ShouldContain("a round had used its share of --max-write");
        refused.ErrorLines[^1].ShouldContain("too little space below its quota");
        (await new Etcdctl(tenure.Endpoints).RunAsync("alarm", "list")).ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_user_with_TLS_needs_only_the_permission_for_the_prefix()
    {
        using TempFolder folder = new(inMemory: true);
        using TestAuthority authority = new("authority");
        using PortLease port = PortLease.Take(), peer = PortLease.Take();
        (string certificate, string key) = authority.Issue("server");
        foreach ((string name, string text) in new[] { ("ca.pem", authority.Pem), ("server.pem", certificate), ("server.key", key) })
            await File.WriteAllTextAsync(folder[name], text);
        string url = $"https://127.0.0.1:{port.Number}", peerUrl = $"http://127.0.0.1:{peer.Number}";
        await using ChildProcess server = TenureCommand.Start(
            "serve", "--name", "a", "--data-dir", folder["data"], "--listen-client-urls", url, "--advertise-client-urls", url,
            "--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", peerUrl, "--initial-cluster", $"a={peerUrl}",
            "--cert-file", folder["server.pem"], "--key-file", folder["server.key"]);
        await server.Output.WaitForLinesAsync(1);
        string[] setUp =
        [
            "user add root:secret", "user grant-role root root", "user add bench:secret", "role add bench", "user grant-role bench bench",
            "role grant-permission bench readwrite mine/ --prefix", "auth enable",
        ];
        foreach (string command in setUp) await new Etcdctl(url).RunAsync(["--cacert", folder["ca.pem"], .. command.Split(' ')]);

        CommandOutput allowed = await BenchAsync("--prefix", "mine/");
        CommandOutput denied = await BenchAsync();

        allowed.ExitCode.ShouldBe(0, allowed.ErrorText);
        allowed.Lines.Select(line => (string?)JsonNode.Parse(line)!["scenario"]).ShouldBe(["serializable-read 2x16"]);
        denied.ExitCode.ShouldBe(1);
        denied.ErrorLines.ShouldHaveSingleItem().ShouldContain("set --prefix");

        Task<CommandOutput> BenchAsync(params string[] flags) => Command.RunAsync(
            TenureCommand.Program,
            [
                TenureCommand.File, "bench", "load", "--endpoints", url, "--operations", "serializable-read", "--loads", "2x16",
                "--value-size", "20000", .. Once, .. flags,
            ],
            environment: new Dictionary<string, string> { ["ETCDCTL_CACERT"] = folder["ca.pem"], ["ETCDCTL_USER"] = "bench:secret" });
    }

    /// <summary>Election timeouts of five seconds keep a busy machine from replacing the leader before the command does.</summary>
    [SkippableFact]
    public async Task The_failover_examples_replace_the_leader_and_leave_nothing()
    {
        await using TenureCluster tenure = await TenureCluster.StartAsync(new(Members: 3, ElectionMs: 5000, InMemory: true));
        using TempFolder folder = new();
        Dictionary<string, string> variables = new() { ["ETCDCTL_ENDPOINTS"] = tenure.Endpoints };
        IEnumerable<string> kills = tenure.Members.Select(member => $"'kill {member.ClientUrl}') kill -KILL {member.Process.Id} ;;\n");
        await File.WriteAllTextAsync(folder["member"], $"#!/bin/sh\necho \"$*\"\ncase \"$*\" in\n{string.Concat(kills)}esac\n");
        await Command.RunAsync("chmod", ["+x", folder["member"]]);

        CommandOutput moved = await Page.RunShellAsync(3, folder.FullName, variables);
        CommandOutput crashed = await Page.RunShellAsync(4, folder.FullName, variables);

        foreach (CommandOutput output in (CommandOutput[])[moved, crashed])
        {
            output.ExitCode.ShouldBe(0, output.ErrorText);
            output.Text.ShouldMatch(@"^ +cluster +median, ms +range\nfailover +127");
        }

        await Eventually.IsTrueAsync("a member has exited", () => tenure.Members.Any(member => member.Process.HasExited));
        ClusterMember killed = tenure.Members.Single(member => member.Process.HasExited);
        crashed.ErrorText.ShouldContain($"kill {killed.ClientUrl}\nstart {killed.ClientUrl}\n");

        CommandOutput second = await TenureCommand.RunAsync(
            "bench", "failover", "--endpoints", tenure.Endpoints, "--stop", $"touch '{folder["stopped"]}'", "--timeout", "1");
        second.ErrorLines[^1].ShouldBe($"tenure: waited 1 s for the voter at {killed.ClientUrl}");
        string survivors = string.Join(',', tenure.Members.Where(member => member != killed).Select(member => member.ClientUrl));
        CommandOutput third =
            await TenureCommand.RunAsync("bench", "failover", "--endpoints", survivors, "--stop", $"touch '{folder["stopped"]}'");
        third.ErrorLines[^1].ShouldEndWith("without an endpoint: name all voters");
        File.Exists(folder["stopped"]).ShouldBeFalse();
        // The read comes first, because it makes the member catch up.
        Etcdctl client = new(tenure.Members.First(member => member != killed).ClientUrl);
        (await client.RunAsync("get", "", "--prefix")).ShouldBeEmpty();
        (await client.RunAsync("lease", "list")).ShouldBe(["found 0 leases"]);
    }

    [Fact]
    public void The_help_shows_default_lists_as_they_are_typed()
    {
        string help = CommandLine.Help(CommandLine.Parse(["bench", "load", "--help"], out _));

        help.ShouldContain("[default: put,read]");
        help.ShouldContain("[default: 1x1,16x1,64x16]");
    }

    [Theory]
    [InlineData("load --loads 16", "--loads '16'")]
    [InlineData("load --operations put,get", "--operations 'get'")]
    [InlineData("load --keys 1000 --value-size 1000000", "--max-write 128")]
    [InlineData("load --names a,b", "--names")]
    [InlineData("elections --against ftp://127.0.0.1:1", "--against")]
    [InlineData("failover --move --stop true", "--move")]
    [InlineData("failover", "one endpoint")]
    public async Task Wrong_flags_get_one_line_before_any_request(string arguments, string problem)
    {
        using PortLease port = PortLease.Take();

        CommandOutput output = await TenureCommand.RunAsync(["bench", .. arguments.Split(' '), "--endpoints", $"127.0.0.1:{port.Number}"]);

        output.ExitCode.ShouldBe(2);
        output.ErrorLines.ShouldHaveSingleItem().ShouldContain(problem);
    }
}
