using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Tenure.Connections;
using Tenure.Contract;

namespace Tenure.Tests.Threading;

/// <summary>What works while the thread pool is starved, on every backend.</summary>
[CollectionDefinition(nameof(StarvedPoolTests), DisableParallelization = true)]
[Collection(nameof(StarvedPoolTests))]
public sealed class StarvedPoolTests
{
    [Fact]
    public async Task A_renewal_that_waits_for_the_pool_ends_at_the_deadline_and_the_log_names_the_pool()
    {
        using LineLog log = new();
        ScriptedBackend backend = new(renew: () => Task.Run(() => { }));
        using LeaderElection election = LeaderElection.Create(
            "work", backend, new LeaderElectionOptions { LeaseDuration = TimeSpan.FromSeconds(2) }, loggerFactory: log);
        await using Leadership leadership = await election.CampaignAsync();
        using CancellationTokenSource work = CancellationTokenSource.CreateLinkedTokenSource(leadership.Lost);

        using StarvedThreadPool pool = new();

        work.Token.WaitHandle.WaitOne(Eventually.Deadline).ShouldBeTrue("the work's token is linked to Lost");
        leadership.LossReason.ShouldBe(LossReason.DeadlinePassed);
        log.BlockUntil(eventId: 85).ShouldBeTrue();
    }

    [Fact]
    public void A_renewal_passes_a_proxy_with_a_password_and_TLS_to_the_server()
    {
        using TestAuthority root = new("Root");
        (string pem, string key) = root.Issue("server");
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem, key);
        using TcpListener proxy = new(IPAddress.Loopback, 0);
        proxy.Start();
        SocketsHttpHandler handler = new()
        {
            Proxy = ProxyAddress.Parse($"http://user:secret@{proxy.LocalEndpoint}").ToProxy(),
            SslOptions = Tls.Options([X509Certificate2.CreateFromPem(root.Pem)], own: null),
        };
        using RenewalHttpClient http = new(handler) { DefaultRequestHeaders = { { "X-Token", "abc" } } };
        using HttpRequestMessage request = new(HttpMethod.Put, $"https://{proxy.LocalEndpoint}/renew?lease=1");
        using CancellationTokenSource deadline = new(Eventually.Deadline, MachineTime.Instance);
        using StarvedThreadPool pool = new();

        Task<string> renewal = ElectionRuntime.Of(time: null).Run(async () =>
        {
            using HttpResponseMessage response = await http.SendRenewalAsync(request, deadline.Token);
            return await response.Content.ReadAsStringAsync(deadline.Token);
        });

        // The test plays the proxy, and then the server at the end of its tunnel.
        proxy.Server.Poll(Eventually.Deadline, SelectMode.SelectRead).ShouldBeTrue();
        using TcpClient client = proxy.AcceptTcpClient();
        client.ReceiveTimeout = (int)Eventually.Deadline.TotalMilliseconds;
        string connect = ReadHead(client.GetStream());
        client.GetStream().Write("HTTP/1.1 200 OK\r\n\r\n"u8);
        using SslStream server = new(client.GetStream());
        server.AuthenticateAsServer(certificate);
        string put = ReadHead(server);
        server.Write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nre\r\n5\r\nnewed\r\n0\r\n\r\n"u8);

        connect.ShouldStartWith($"CONNECT {proxy.LocalEndpoint} HTTP/1.1\r\n");
        connect.ShouldContain("Proxy-Authorization: Basic dXNlcjpzZWNyZXQ=\r\n", Case.Sensitive);
        put.ShouldStartWith("PUT /renew?lease=1 HTTP/1.1\r\n");
        put.ShouldContain("X-Token: abc\r\n");
        put.ShouldNotContain("Proxy-Authorization");
        Block(renewal).ShouldBe("renewed");
    }

    private static T Block<T>(Task<T> task) => task.GetAwaiter().GetResult();

    private static string ReadHead(Stream stream)
    {
        StringBuilder head = new();
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
            head.Append(stream.ReadByte() is >= 0 and var next ? (char)next : throw new EndOfStreamException());
        return head.ToString();
    }
}
