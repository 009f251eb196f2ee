using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Tenure.EndToEnd.Tests.Security;

/// <summary><c>tenure serve</c> with TLS, as etcd's own client and ours see it.</summary>
[Trait("Category", "All")]
public sealed class TlsTests
{
    [SkippableFact]
    public async Task Whoever_knows_the_authority_reaches_every_protocol_on_the_port()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync();

        (await cluster.EtcdctlAsync("put", "a", "b")).Text.ShouldBe("OK");
        (await cluster.EtcdctlAsync("get", "a", "--print-value-only")).Text.ShouldBe("b");

        // Browsers prefer HTTP/2. The framework's client does not, unless it is told to.
        using HttpClient http = Http(cluster);
        using HttpRequestMessage modern = new(HttpMethod.Get, "health")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using HttpResponseMessage healthy = await http.SendAsync(modern);
        (healthy.Version, healthy.StatusCode).ShouldBe((HttpVersion.Version20, HttpStatusCode.OK));
        (await http.GetStringAsync("health")).ShouldContain("\"health\":\"true\"");
        (await http.GetStringAsync("metrics")).ShouldContain("etcd_server_has_leader 1");
        using HttpResponseMessage range = await http.PostAsync("v3/kv/range", new StringContent("""{"key":"YQ=="}"""));
        (await range.Content.ReadAsStringAsync()).ShouldContain("\"value\":\"Yg==\"");
    }

    [SkippableFact]
    public async Task A_client_that_does_not_know_the_authority_or_speaks_no_tls_is_not_served()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync();
        string plain = cluster.ClientUrl(0).Replace("https", "http", StringComparison.Ordinal);

        using HttpClient stranger = new() { BaseAddress = new Uri(cluster.ClientUrl(0)) };
        await Should.ThrowAsync<HttpRequestException>(stranger.GetStringAsync("health"));
        using HttpClient careless = new() { BaseAddress = new Uri(plain) };
        using HttpResponseMessage refused = await careless.GetAsync("health");
        (refused.StatusCode, await refused.Content.ReadAsStringAsync()).ShouldBe((HttpStatusCode.BadRequest, "This port needs https.\n"));
    }

    [SkippableFact]
    public async Task Clients_may_have_to_show_a_certificate_that_counts()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync(
            1, "--trusted-ca-file", "FOLDER/ca.pem", "--client-crl-file", "FOLDER/revoked.pem", "--client-cert-auth");
        cluster.Renew("client");

        (await cluster.EtcdctlAsAsync("client", "put", "a", "b")).Text.ShouldBe("OK");
        (await cluster.EtcdctlAsAsync(null, "put", "a", "c", "--dial-timeout", "1s", "--command-timeout", "1s")).ExitCode.ShouldNotBe(0);

        cluster.Write("revoked.pem", cluster.Authority.Revoke(File.ReadAllText(cluster.Folder["client.pem"])));
        // On a busy machine, a client can give up before its handshake has shown the certificate.
        await Eventually.IsTrueAsync("the log says why", async _ =>
        {
            (await cluster.EtcdctlAsAsync("client", "put", "a", "d", "--dial-timeout", "1s", "--command-timeout", "1s")).ExitCode
                .ShouldNotBe(0);
            return cluster.Members[0].Errors.Lines.Any(
                line => line.Contains("the certificate of 'CN=client' was revoked", StringComparison.Ordinal));
        });
        (await cluster.EtcdctlAsync("get", "a", "--print-value-only")).Text.ShouldBe("b");
    }

    [SkippableFact]
    public async Task A_new_certificate_needs_no_restart()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync();
        using X509Certificate2 renewed = X509Certificate2.CreateFromPem(cluster.Renew("server"));

        string? seen = null;
        using SocketsHttpHandler handler = new();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => (seen = shown!.GetSerialNumberString()) is not null;
        using HttpClient http = new(handler);
        await http.GetStringAsync(cluster.ClientUrl(0) + "/health");

        seen.ShouldBe(renewed.SerialNumber);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task Members_speak_tls_with_each_other_and_outlive_their_leader()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync(members: 3);
        Dictionary<string, string> variables = cluster.Variables;
        (await cluster.EtcdctlAsync("put", "a", "b")).Text.ShouldBe("OK");

        // A busy machine may elect once more after all have responded.
        CommandOutput status = await Eventually.HasAsync("somebody leads", async _ =>
            await Command.RunAsync(
                TenureCommand.Program,
                [TenureCommand.File, "status", "--json"],
                environment: variables) is { ExitCode: 0 } seen ? seen : null);
        int leader = int.Parse(
            status.Lines.Single(line => line.Contains("\"leader\":true", StringComparison.Ordinal)).Split("\"name\":\"n")[1][..1]);
        cluster.Members[leader].Send(Signal.Kill);

        await Eventually.IsTrueAsync("another one leads", async _ => (await cluster.EtcdctlAsync("put", "a", "c")).ExitCode == 0);
        CommandOutput run = await Command.RunAsync(
            TenureCommand.Program, [TenureCommand.File, "run", "nightly", "--", "echo", "led"], environment: variables);
        run.Text.ShouldBe("led", run.ErrorText);
    }

    [SkippableFact]
    public async Task A_member_without_certificates_makes_its_own()
    {
        using TempFolder folder = new();
        using PortLease client = PortLease.Take();
        using PortLease peer = PortLease.Take();
        string url = $"https://127.0.0.1:{client.Number}";
        await using ChildProcess member = TenureCommand.Start(
            "serve",
            "--data-dir",
            folder["data"],
            "--listen-client-urls",
            url,
            "--auto-tls",
            "--listen-peer-urls",
            $"https://127.0.0.1:{peer.Number}",
            "--peer-auto-tls",
            "--self-signed-cert-validity", "3");
        await member.Output.WaitForLinesAsync(1);

        Dictionary<string, string> variables = new()
        {
            ["ETCDCTL_API"] = "3",
            ["ETCDCTL_CACERT"] = Path.Combine(folder["data"], "fixtures", "client", "cert.pem"),
        };
        CommandOutput put = await EtcdctlAsync(variables, "--endpoints", url, "put", "a", "b");
        put.Text.ShouldBe("OK", put.ErrorText);
        using X509Certificate2 own = X509CertificateLoader.LoadCertificateFromFile(variables["ETCDCTL_CACERT"]);
        (own.NotAfter - own.NotBefore).TotalDays.ShouldBe(3 * 365, tolerance: 3);
    }

    [Fact]
    public async Task A_file_that_is_missing_ends_the_start_with_one_line()
    {
        using TempFolder folder = new();
        CommandOutput refused = await TenureCommand.RunAsync(
            "serve",
            "--data-dir",
            folder["data"],
            "--listen-client-urls",
            "https://127.0.0.1:1",
            "--cert-file",
            folder["c"],
            "--key-file",
            folder["k"]);

        refused.ExitCode.ShouldBe(2);
        refused.ErrorLines.ShouldHaveSingleItem()
            .ShouldStartWith($"tenure: '{folder["c"]}' and '{folder["k"]}' must hold a certificate and its key in PEM: ");
    }

    [SkippableTheory]
    [InlineData("--client-cert-auth", "root")]
    [InlineData("--client-cert-auth=false", "")]
    public async Task A_certificate_is_a_login_only_where_the_flag_requires_it(string flag, string users)
    {
        // An empty value must not take the next flag in its place.
        await using SecureCluster cluster =
            await SecureCluster.StartAsync(1, "--trusted-ca-file", "FOLDER/ca.pem", "--client-crl-file=", flag);
        cluster.Renew("root");
        await cluster.EtcdctlAsync("user", "add", "root", "--no-password");
        (await cluster.EtcdctlAsync("auth", "enable")).ShouldSucceed();

        (await cluster.EtcdctlAsAsync("root", "user", "list")).Text.ShouldBe(users);
    }

    [SkippableFact]
    public async Task The_address_for_metrics_has_no_dashboard()
    {
        using PortLease port = PortLease.Take();
        Uri open = new($"http://127.0.0.1:{port.Number}");
        await using SecureCluster cluster = await SecureCluster.StartAsync(1, "--listen-metrics-urls", open.OriginalString);
        using HttpClient http = new();

        (await http.GetAsync(new Uri(open, "/metrics"))).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await http.GetAsync(new Uri(open, "/dashboard/state"))).StatusCode.ShouldBe(HttpStatusCode.NotFound);
    }

    [SkippableFact]
    public async Task One_port_can_serve_both_kinds_of_clients()
    {
        using TempFolder folder = new();
        using PortLease client = PortLease.Take();
        using PortLease peer = PortLease.Take();
        string host = $"127.0.0.1:{client.Number}";
        await using ChildProcess member = TenureCommand.Start(
            "serve",
            "--data-dir",
            folder["data"],
            "--listen-client-urls",
            $"http://{host},https://{host}",
            "--auto-tls",
            "--listen-peer-urls",
            $"http://127.0.0.1:{peer.Number}");
        await member.Output.WaitForLinesAsync(1);

        Dictionary<string, string> plain = new() { ["ETCDCTL_API"] = "3" };
        Dictionary<string, string> secure = new(plain)
        {
            ["ETCDCTL_CACERT"] = Path.Combine(folder["data"], "fixtures", "client", "cert.pem"),
        };
        (await EtcdctlAsync(plain, "--endpoints", $"http://{host}", "put", "a", "b")).Text.ShouldBe("OK");
        (await EtcdctlAsync(secure, "--endpoints", $"https://{host}", "get", "a", "--print-value-only")).Text
            .ShouldBe("b");
    }

    private static Task<CommandOutput> EtcdctlAsync(Dictionary<string, string> variables, params string[] arguments) =>
        Command.RunAsync(
            Installed.Program("etcdctl", "etcd-client"),
            [.. Testing.Elections.Etcdctl.LongTimeouts, .. arguments],
            environment: variables);

    private static HttpClient Http(SecureCluster cluster)
    {
        SocketsHttpHandler handler = new();
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPem(cluster.Authority.Pem);
        return new HttpClient(handler) { BaseAddress = new Uri(cluster.ClientUrl(0)) };
    }
}
