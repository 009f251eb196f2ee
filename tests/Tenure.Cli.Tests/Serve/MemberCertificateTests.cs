using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Node;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Tls;
using Tenure.Raft;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Serve;

/// <summary>Whom the peer port accepts as a member. The member under test is at 127.0.0.2, and knows another at 127.0.0.3.</summary>
public sealed class MemberCertificateTests : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly TestAuthority _authority = new("authority");
    private readonly PortLease _clients = PortLease.Take(), _peers = PortLease.Take();
    private ChildProcess _member = null!;
    private Handshake _hello;

    public Task InitializeAsync()
    {
        File.WriteAllText(_folder["ca.pem"], _authority.Pem);
        Write("n0", _authority.Issue("n0", "127.0.0.2"));
        Write("n1", _authority.Issue("n1", "127.0.0.3"));
        Write("app", _authority.Issue("app", "app.test"));
        Write("neighbour", _authority.IssueForClient("neighbour", "127.0.0.3"));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _member.DisposeAsync();
        foreach (IDisposable each in (IDisposable[])[_clients, _peers, _authority, _folder]) each.Dispose();
    }

    [Fact]
    public async Task With_one_authority_for_both_ports_a_client_is_no_member()
    {
        await StartAsync("ca.pem");

        (await IsWelcomeAsync("app")).ShouldBeFalse();
        (await IsWelcomeAsync("neighbour")).ShouldBeFalse();
        (await IsWelcomeAsync("n1")).ShouldBeTrue();
        await _member.Errors.WaitForAsync(line => line.Contains("'CN=app' may be a client's", StringComparison.Ordinal), "the reason");
    }

    [Fact]
    public async Task Nor_is_a_client_whose_authority_is_below_that_of_the_members()
    {
        using TestAuthority below = new("below", _authority);
        File.WriteAllText(_folder["below.pem"], below.Pem);
        (string certificate, string key) = below.Issue("app");
        Write("app", ($"{certificate}\n{below.Pem}", key));
        await StartAsync("below.pem");

        (await IsWelcomeAsync("app")).ShouldBeFalse();
    }

    [Fact]
    public async Task Members_with_a_second_certificate_may_call_with_one_that_is_only_for_clients()
    {
        await StartAsync("ca.pem", "--peer-client-cert-file", _folder["n0.pem"], "--peer-client-key-file", _folder["n0.key"]);

        (await IsWelcomeAsync("neighbour")).ShouldBeTrue();
        (await IsWelcomeAsync("app")).ShouldBeFalse();
    }

    [Fact]
    public async Task A_list_of_names_decides_alone()
    {
        await StartAsync("ca.pem", "--peer-cert-allowed-cn", "n0,n1,app");

        (await IsWelcomeAsync("app")).ShouldBeTrue();
    }

    [Fact]
    public async Task So_does_an_authority_that_signs_only_members()
    {
        using TestAuthority namesake = new("authority");
        File.WriteAllText(_folder["clients.pem"], namesake.Pem);
        await StartAsync("clients.pem");

        (await IsWelcomeAsync("app")).ShouldBeTrue();
    }

    [Fact]
    public async Task A_member_that_was_added_in_this_ones_absence_is_accepted_if_another_one_knows_it()
    {
        Write("n2", _authority.Issue("n2", "127.0.0.4"));
        await StartAsync("ca.pem");
        (await IsWelcomeAsync("n2")).ShouldBeFalse();

        using TcpListener standIn = new(IPAddress.Parse("127.0.0.3"), _peers.Number);
        standIn.Start();
        _ = Task.Run(async () =>
        {
            while (true) _ = ListMembersAsync(await standIn.AcceptSocketAsync(), "https://127.0.0.4:1");
        });

        (await IsWelcomeAsync("n2")).ShouldBeTrue();
        (await IsWelcomeAsync("app")).ShouldBeFalse();
    }

    private async Task StartAsync(string clientsAuthority, params string[] more)
    {
        Uri own = new($"https://127.0.0.2:{_peers.Number}");
        _member = TenureCommand.Start(
        [
            "serve", "--name", "n0", "--data-dir", _folder["n0"], "--listen-client-urls", $"https://127.0.0.2:{_clients.Number}",
            "--listen-peer-urls", own.OriginalString, "--initial-cluster", $"n0={own.OriginalString},n1=https://127.0.0.3:{own.Port}",
            "--cert-file", _folder["n0.pem"], "--key-file", _folder["n0.key"], "--trusted-ca-file", _folder[clientsAuthority],
            "--peer-cert-file", _folder["n0.pem"], "--peer-key-file", _folder["n0.key"], "--peer-trusted-ca-file", _folder["ca.pem"],
            .. more,
        ]);
        await Eventually.IsTrueAsync("the member responds", async cancellationToken =>
        {
            if (await Discovery.QueryAsync(own, Streams("n1"), TimeProvider.System, cancellationToken) is not var (cluster, table))
                return false;
            _hello = new Handshake(PeerVersions.Known.Newest, cluster, new NodeId(7), table.Members.Single(one => one.Name == "n0").Id);
            return true;
        });
    }

    private async Task<bool> IsWelcomeAsync(string caller)
    {
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync("127.0.0.2", _peers.Number);
        await using Stream stream = await Streams(caller).ConnectAsync(socket, "127.0.0.2", isSecure: true, CancellationToken.None);
        byte[] hello = new byte[Handshake.HelloSize], reply = new byte[Handshake.ReplySize];
        _hello.Write(hello);
        await stream.WriteAsync(hello);
        return await PeerConnection.TryReadExactlyAsync(stream, reply, CancellationToken.None)
            && Handshake.TryReadReply(reply, out _, out HandshakeVerdict verdict) && verdict == HandshakeVerdict.Welcome;
    }

    private async Task ListMembersAsync(Socket socket, string url)
    {
        await using Stream stream = await Streams("n1").AcceptAsync(socket, CancellationToken.None);
        await stream.ReadExactlyAsync(new byte[Handshake.HelloSize]);
        MemberTable table = MemberTable.OfFirst([new Member(new NodeId(7), "n2", [url], [], false)]);
        await stream.WriteAsync(Discovery.EncodeResponse(_hello.ClusterId, table));
    }

    private PeerStreams Streams(string name)
    {
        TlsSettings settings =
            new() { CertificateFile = _folder[$"{name}.pem"], KeyFile = _folder[$"{name}.key"], TrustedCaFile = _folder["ca.pem"] };
        return new PeerStreams(new TlsPort(settings, NullLogger.Instance), isListeningWithTls: true);
    }

    private void Write(string name, (string Certificate, string Key) issued)
    {
        File.WriteAllText(_folder[$"{name}.pem"], issued.Certificate);
        File.WriteAllText(_folder[$"{name}.key"], issued.Key);
    }
}
