namespace Tenure.Tests.Etcd;

/// <summary>Certificates, the proxy and members that nobody named, on Debian's etcd.</summary>
public sealed class EtcdAccessTests : Contract.ElectionTestBase
{
    private static readonly TimeSpan LongLease = TimeSpan.FromSeconds(8);

    /// <summary>The proxy passes on what etcd says, and not its code.</summary>
    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_user_without_permission_is_refused_at_once_behind_the_proxy_too()
    {
        await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync(new(InMemory: true), "--bcrypt-cost", "4");
        await EtcdUserSuite.AddUsersAsync(cluster, "another-election");
        await using GrpcProxy proxy = new(cluster);
        EtcdOptions options = proxy.Options;
        (options.UserName, options.Password) = ("elector", "secret");
        using LeaderElection election =
            LeaderElection.CreateEtcd(Election, options, new LeaderElectionOptions { LeaseDuration = LongLease });

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(election));

        refused.Message.ShouldContain("a role of the user needs the permission readwrite on the prefix '");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_refused_renewal_names_the_missing_permission()
    {
        await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync(new(InMemory: true), "--bcrypt-cost", "4");
        await EtcdUserSuite.AddUsersAsync(cluster, Election);
        using EtcdCluster etcd = new(new() { Endpoints = { cluster.Endpoints }, UserName = "elector", Password = "secret" });
        LeaderElectionOptions options = new() { LeaseDuration = LongLease };
        using LeaderElection allowed = LeaderElection.CreateEtcd(Election, etcd, options);
        using LeaderElection forbidden = LeaderElection.CreateEtcd("forbidden", etcd, options);
        await using Leadership leadership = await CampaignAsync(allowed);
        await Eventually.IsTrueAsync("a new candidate must renew the shared lease", () => leadership.Remaining < 0.8 * LongLease);

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(forbidden));

        refused.Message.ShouldEndWith("needs the permission readwrite on the prefix 'forbidden/'");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task A_cluster_that_requires_certificates_is_led_with_them_and_not_without()
    {
        await using SecureEtcd etcd = await SecureEtcd.StartAsync();
        using LeaderElection election =
            LeaderElection.CreateEtcd(Election, etcd.Options, new LeaderElectionOptions { LeaseDuration = LongLease });
        await using (Leadership leadership = await CampaignAsync(election)) leadership.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);

        EtcdOptions distrusting = etcd.Options, misled = etcd.Options, unknown = etcd.Options;
        distrusting.TrustedCaFile = null;
        misled.TrustedCaFile = etcd.StrangersFile;
        (unknown.CertificateFile, unknown.KeyFile) = (null, null);
        foreach ((EtcdOptions options, string reason) in new[]
        {
            (distrusting, "certificate"), (misled, "which is not trusted"), (unknown, "Unavailable: "),
        })
        {
            using LeaderElection refused = LeaderElection.CreateEtcd(Election, options);
            LeaderElectionException told = await Should.ThrowAsync<LeaderElectionException>(refused.GetLeaderAsync().AsTask());
            told.Message.ShouldStartWith("etcd at 127.0.0.1:");
            told.Message.ShouldContain(reason);
        }
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Certificates_that_are_replaced_in_their_files_are_used()
    {
        await using SecureEtcd etcd = await SecureEtcd.StartAsync();
        using TempFolder folder = new();
        using TestAuthority former = new("former");
        EtcdOptions good = etcd.Options, options = etcd.Options;
        (options.CertificateFile, options.KeyFile) = (folder["client.pem"], folder["client.key"]);
        (string certificate, string key) = former.Issue("client");
        await File.WriteAllTextAsync(options.CertificateFile, certificate);
        await File.WriteAllTextAsync(options.KeyFile, key);
        using LeaderElection election =
            LeaderElection.CreateEtcd(Election, options, new LeaderElectionOptions { LeaseDuration = LongLease });
        File.Copy(good.CertificateFile!, options.CertificateFile, overwrite: true);
        await Should.ThrowAsync<LeaderElectionException>(election.GetLeaderAsync().AsTask()); // The key is still the old one.

        File.Copy(good.KeyFile!, options.KeyFile, overwrite: true);

        await (await CampaignAsync(election)).DisposeAsync();
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Members_that_nobody_named_are_asked_when_the_named_one_is_gone()
    {
        await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync(new ClusterOptions(Members: 3));
        EtcdOptions first = new() { Endpoints = { cluster.Members[0].ClientUrl } };
        using LeaderElection election = LeaderElection.CreateEtcd(Election, first, new LeaderElectionOptions { LeaseDuration = LongLease });
        await using Leadership leadership = await CampaignAsync(election);
        await RenewedAsync(leadership);

        await cluster.Members[0].KillAsync();

        await RenewedAsync(leadership);
        (await election.GetLeaderAsync()).ShouldNotBeNull().TokenNumber.ShouldBe(leadership.Token.Number);
    }

    [Theory]
    [InlineData("UserName, Password: set both or neither", "http://a:1", "user", null, null, null)]
    [InlineData("CertificateFile, KeyFile: set both or neither", "https://a:1", null, null, "cert.pem", null)]
    [InlineData("these options need an https endpoint", "http://a:1", null, "ca.pem", null, null)]
    [InlineData("TrustedCaFile: 'no/such/ca.pem' must hold certificates in PEM", "a:1", null, "no/such/ca.pem", null, null)]
    [InlineData("TrustedCaFile: 'no/such/ca.pem' must hold certificates in PEM", "https://a:1", null, "no/such/ca.pem", null, null)]
    [InlineData(
        "'no/such.pem' and 'no/key.pem' must hold a certificate and its key",
        "https://a:1",
        null,
        null,
        "no/such.pem",
        "no/key.pem")]
    public void What_cannot_be_used_is_refused_with_the_key_and_the_rule(
        string rule, string endpoint, string? user, string? trusted, string? certificate, string? key)
    {
        EtcdOptions options = new()
        {
            Endpoints = { endpoint },
            UserName = user,
            TrustedCaFile = trusted,
            CertificateFile = certificate,
            KeyFile = key,
        };

        Should.Throw<Microsoft.Extensions.Options.OptionsValidationException>(
            () => LeaderElection.CreateEtcd("work", options)).Message.ShouldContain(rule);
    }

    [Fact]
    public void Nobody_waits_for_a_member_for_a_day()
    {
        EtcdOptions options = new() { Endpoints = { "http://a:1" }, AttemptTimeout = TimeSpan.FromDays(1) };

        Should.Throw<Microsoft.Extensions.Options.OptionsValidationException>(() => LeaderElection.CreateEtcd("work", options)).Message
            .ShouldBe("AttemptTimeout: 1.00:00:00 must be positive and shorter than a day; for one second write 00:00:01, not 1.");
    }
}
