using Tenure.Contract;

namespace Tenure.Consul.Tests;

/// <summary>How agents are reached that speak TLS or listen at a socket in the file system, by the library and by the command.</summary>
public sealed class ConnectionTests(ConnectionTests.SecureConsul secure) : ElectionTestBase, IClassFixture<ConnectionTests.SecureConsul>
{
    private const string ServerName = "server.dc1.consul";

    [SkippableTheory]
    [InlineData(null)]
    [InlineData(ServerName)]
    public async Task An_agent_that_demands_certificates_is_spoken_to(string? serverName)
    {
        using LeaderElection candidate = CandidateWith(await secure.OptionsAsync(), consul => consul.TlsServerName = serverName);

        await using Leadership leadership = await CampaignAsync(candidate);

        leadership.Token.Number.ShouldBePositive();
    }

    [SkippableFact]
    public async Task An_untrusted_server_is_distinguished_from_one_that_does_not_respond()
    {
        ConsulOptions options = await secure.OptionsAsync();

        await RefusedAsync(consul => consul.TrustedCaFile = secure["stranger.pem"], "has the issuer 'CN=root', which is not trusted");
        await RefusedAsync(consul => consul.TlsServerName = "server.dc2.consul", "is not valid for this host name");
        await RefusedAsync(consul => (consul.CertificateFile, consul.KeyFile) = (null, null), "certificate");

        async Task RefusedAsync(Action<ConsulOptions> change, string why)
        {
            using LeaderElection candidate = CandidateWith(options, change);
            LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(candidate.GetLeaderAsync().AsTask());
            refused.Message.ShouldStartWith($"Consul at {options.Addresses[0]}: ");
            refused.Message.ShouldContain(why);
            refused.IsTransient.ShouldBeFalse(refused.Message);
        }
    }

    [Fact]
    public async Task A_connection_that_is_reset_at_once_is_a_transient_failure()
    {
        using ResettingServer server = new();
        using ConsulClient client = new(new() { Addresses = { server.Url } }, "key",
            ElectionContext.Create("work", new LeaderElectionOptions(), timeProvider: null, loggerFactory: null), shared: null);

        (await Should.ThrowAsync<LeaderElectionException>(client.PutAsync("/v1/txn", default))).IsTransient.ShouldBeTrue();
    }

    [SkippableFact]
    public async Task An_agent_is_reached_at_its_socket()
    {
        await secure.OptionsAsync();
        ConsulOptions options = new() { Addresses = { $"unix://{secure["http.sock"]}" }, SessionTtlMin = Lease };
        using LeaderElection candidate =
            LeaderElection.CreateConsul(Election, options, new LeaderElectionOptions { LeaseDuration = Lease });

        await (await CampaignAsync(candidate)).DisposeAsync();
    }

    [SkippableFact]
    public async Task The_command_reads_what_consuls_own_reads()
    {
        ConsulOptions options = await secure.OptionsAsync();
        await File.WriteAllTextAsync(secure["token"], "\n");
        Dictionary<string, string> environment = new()
        {
            ["CONSUL_HTTP_ADDR"] = options.Addresses[0]["https://".Length..],
            ["CONSUL_HTTP_SSL"] = "true",
            ["CONSUL_CACERT"] = options.TrustedCaFile!,
            ["CONSUL_CLIENT_CERT"] = options.CertificateFile!,
            ["CONSUL_CLIENT_KEY"] = options.KeyFile!,
            ["CONSUL_HTTP_TOKEN_FILE"] = secure["token"],
        };

        CommandOutput output = await Command.RunAsync(
            TenureCommand.Program,
            [TenureCommand.File, "run", Election, "--backend", "consul", "--", "echo", "led"],
            environment: environment);

        output.Text.ShouldBe("led", output.ErrorText);
    }

    private LeaderElection CandidateWith(ConsulOptions secured, Action<ConsulOptions> change)
    {
        ConsulOptions consul = new()
        {
            Addresses = { secured.Addresses[0] },
            TrustedCaFile = secured.TrustedCaFile,
            CertificateFile = secured.CertificateFile,
            KeyFile = secured.KeyFile,
            SessionTtlMin = Lease,
            AttemptTimeout = TimeSpan.FromSeconds(10),
        };
        change(consul);
        return LeaderElection.CreateConsul(Election, consul, new LeaderElectionOptions { LeaseDuration = TimeSpan.FromSeconds(30) });
    }

    /// <summary>
    /// One agent that speaks TLS with those whose certificate it trusts, and everything with who may open its socket;
    /// started by the first test.
    /// </summary>
    public sealed class SecureConsul : IAsyncLifetime
    {
        private readonly TempFolder _folder = new();
        private readonly PortLease _https = PortLease.Take();
        private readonly Lazy<Task<ConsulServer>> _server;

        public SecureConsul() => _server = new Lazy<Task<ConsulServer>>(StartAsync);

        public string this[string file] => _folder[file];

        /// <summary>All that its clients need.</summary>
        public async Task<ConsulOptions> OptionsAsync()
        {
            await _server.Value;
            return new ConsulOptions
            {
                Addresses = { $"https://127.0.0.1:{_https.Number}" },
                TrustedCaFile = this["root.pem"],
                CertificateFile = this["own.pem"],
                KeyFile = this["own.key"],
            };
        }

        public Task InitializeAsync() => Task.CompletedTask;

        public async Task DisposeAsync()
        {
            if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true }) await (await _server.Value).DisposeAsync();
            _https.Dispose();
            _folder.Dispose();
        }

        private Task<ConsulServer> StartAsync()
        {
            using TestAuthority root = new("root"), stranger = new("stranger");
            (string server, string serverKey) = root.Issue("server", ServerName);
            (string own, string ownKey) = root.Issue("app");
            foreach ((string name, string text) in new[]
            {
                ("root.pem", root.Pem), ("stranger.pem", stranger.Pem), ("server.pem", server),
                ("server.key", serverKey), ("own.pem", own), ("own.key", ownKey),
            })
                File.WriteAllText(this[name], text + '\n');
            return ConsulServer.StartAsync(
                $"ports {{ https = {_https.Number} }}",
                $"addresses {{ http = \"127.0.0.1 unix://{this["http.sock"]}\", https = \"127.0.0.1\" }}",
                $"ca_file = \"{this["root.pem"]}\"",
                $"cert_file = \"{this["server.pem"]}\"",
                $"key_file = \"{this["server.key"]}\"",
                "verify_incoming_https = true");
        }
    }
}
