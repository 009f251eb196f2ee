using System.Text.RegularExpressions;
using Tenure.EndToEnd.Tests.Etcdctl;

namespace Tenure.EndToEnd.Tests.Failures;

/// <summary>Follows the advice that <c>tenure serve</c> and the commands for members print.</summary>
[Trait("Category", "All")]
public sealed partial class AdviceTests : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly List<PortLease> _ports = [];
    private readonly List<ChildProcess> _servers = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (ChildProcess server in _servers) await server.DisposeAsync();
        _ports.ForEach(port => port.Dispose());
        _folder.Dispose();
    }

    [Fact]
    public async Task A_member_that_advertised_all_addresses_gets_usable_ones_and_the_cluster_grows()
    {
        (string client, string peer) = (NewUrl(), NewUrl());
        string[] own = ["--name", "a", "--data-dir", _folder["a"], "--listen-client-urls", client, "--listen-peer-urls", peer];
        ChildProcess first = await ServeAsync(
            client, [.. own, "--advertise-client-urls", Anywhere(client), "--initial-advertise-peer-urls", Anywhere(peer)]);
        await AdviceAsync(first, "use --advertise-client-urls");
        string advice = await AdviceAsync(first, "other members cannot reach this one");

        await SucceedAsync([.. CommandIn(advice).Select(word => word == "URL" ? peer : word), "--endpoints", client]);
        await StopAsync(first);
        ChildProcess again = await ServeAsync(client, [.. own, "--advertise-client-urls", client, "--initial-advertise-peer-urls", peer]);

        again.Errors.Lines.ShouldNotContain(line => line.Contains("0.0.0.0"));
        string second = await AddAsync("b", client);
        (await SucceedAsync("member", "list", "--endpoints", second)).Text.ShouldNotContain("0.0.0.0");
    }

    [Fact]
    public async Task A_member_starts_at_the_address_that_an_update_gave_it()
    {
        (string first, string second) = (NewUrl(), NewUrl());
        await ServeAsync(first, "--name", "a", "--data-dir", _folder["a"], "--listen-client-urls", first, "--listen-peer-urls", NewUrl());
        await AddAsync("b", first, second);
        string moved = NewUrl();

        await SucceedAsync("member", "update", "b", "--peer-urls", moved, "--endpoints", first);
        await StopAsync(_servers[^1]);

        (await SucceedAsync("member", "update", "--help")).Text.ShouldContain("start it with its data directory and the new URLs");
        await ServeAsync(second, "--name", "b", "--data-dir", _folder["b"], "--listen-client-urls", second, "--listen-peer-urls", moved);
    }

    [Fact]
    public async Task A_member_with_the_directory_of_another_starts_with_its_own()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 3));
        (ClusterMember member, ClusterMember other) = (cluster.Members[0], cluster.Members[1]);
        await member.KillAsync();
        await other.KillAsync();
        string[] flags = ["--name", member.Name, "--listen-client-urls", member.ClientUrl, "--listen-peer-urls", member.PeerUrl];

        CommandOutput refused = await TenureCommand.RunAsync(["serve", .. flags, "--data-dir", other.DataFolder]);

        refused.ErrorText.ShouldEndWith("set --data-dir to this member's own directory");
        await ServeAsync(member.ClientUrl, [.. flags, "--data-dir", member.DataFolder]);
    }

    [Fact]
    public async Task A_member_that_refused_connections_accepts_them_with_a_higher_limit()
    {
        string client = NewUrl();
        string[] flags = ["--data-dir", _folder["a"], "--listen-client-urls", client, "--listen-peer-urls", NewUrl()];
        ChildProcess limited = await ServeAsync(client, [.. flags, "--max-client-connections", "2"]);
        await Should.ThrowAsync<Exception>(ConnectAsync(client, connections: 3));
        await AdviceAsync(limited, "raise --max-client-connections");

        await StopAsync(limited);
        await ServeAsync(client, [.. flags, "--max-client-connections", "20"]);

        await ConnectAsync(client, connections: 3);
    }

    [SkippableFact]
    public async Task The_members_can_be_changed_with_the_variable_that_the_refusal_names()
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        Client etcdctl = new(cluster.Endpoints, "no prefix");
        await etcdctl.RunAsync("user", "add", "root:secret");
        await etcdctl.RunAsync("auth", "enable");
        string[] add = [TenureCommand.File, "member", "add", "b", "--learner", "--peer-urls", NewUrl(), "--endpoints", cluster.Endpoints];

        CommandOutput refused = await Command.RunAsync(TenureCommand.Program, add);

        refused.ErrorText.ShouldContain("set ETCDCTL_USER=NAME:PASSWORD");
        CommandOutput added = await Command.RunAsync(
            TenureCommand.Program, add, environment: new Dictionary<string, string> { ["ETCDCTL_USER"] = "root:secret" });
        added.ShouldSucceed();
    }

    /// <summary>Adds a member, starts it with the line that the command prints, and returns its client URL.</summary>
    private async Task<string> AddAsync(string name, string endpoint, string? client = null)
    {
        string peer = NewUrl();
        client ??= NewUrl();
        CommandOutput added = await SucceedAsync("member", "add", name, "--peer-urls", peer, "--endpoints", endpoint);
        added.Lines[^1].ShouldStartWith("tenure serve ");
        await ServeAsync(
            client,
            [.. added.Lines[^1].Split(' ')[2..], "--listen-client-urls", client, "--listen-peer-urls", peer, "--data-dir", _folder[name]]);
        // A member can serve reads before it has published its name and its client URLs.
        await Eventually.IsTrueAsync(
            "the member is listed with its client URL",
            async _ => (await SucceedAsync("member", "list", "--endpoints", endpoint)).Text.Contains(client, StringComparison.Ordinal));
        return client;
    }

    /// <summary>Starts a member, and waits until it serves a linearizable read.</summary>
    private async Task<ChildProcess> ServeAsync(string client, params string[] flags)
    {
        ChildProcess server = TenureCommand.Start(["serve", .. flags]);
        _servers.Add(server);
        await server.Output.WaitForAsync(line => line.Contains("serves clients at", StringComparison.Ordinal), "the member has started");
        using GrpcConnection connection = new(new Uri(client));
        await Eventually.IsTrueAsync(
            "the member serves a read", async cancellationToken => (await ReadAsync(connection, cancellationToken)).IsOk);
        return server;
    }

    private static async Task ConnectAsync(string client, int connections)
    {
        if (connections == 0) return;
        using GrpcConnection connection = new(new Uri(client));
        (await ReadAsync(connection, CancellationToken.None)).IsOk.ShouldBeTrue();
        await ConnectAsync(client, connections - 1);
    }

    // A range request for the key "k": field 1, one byte.
    private static Task<GrpcResponse> ReadAsync(GrpcConnection connection, CancellationToken cancellationToken) =>
        connection.CallAsync("etcdserverpb.KV/Range", "\n\u0001k"u8.ToArray(), cancellationToken);

    private static async Task StopAsync(ChildProcess server)
    {
        server.Send(Signal.Terminate);
        await server.WaitForExitAsync();
    }

    private static async Task<CommandOutput> SucceedAsync(params string[] arguments)
    {
        CommandOutput output = await TenureCommand.RunAsync(arguments);
        output.ShouldSucceed();
        return output;
    }

    private static Task<string> AdviceAsync(ChildProcess server, string words) =>
        server.Errors.WaitForAsync(line => line.Contains(words, StringComparison.Ordinal), words);

    private static string[] CommandIn(string advice) =>
        QuotedCommand().Matches(advice).ShouldHaveSingleItem(advice).Groups[1].Value.Split(' ');

    private static string Anywhere(string url) => url.Replace("127.0.0.1", "0.0.0.0", StringComparison.Ordinal);

    private string NewUrl()
    {
        _ports.Add(PortLease.Take());
        return $"http://127.0.0.1:{_ports[^1].Number}";
    }

    [GeneratedRegex("'tenure ([^']+)'")]
    private static partial Regex QuotedCommand();
}
