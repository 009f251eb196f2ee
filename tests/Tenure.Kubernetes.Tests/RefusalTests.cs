using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Tenure.Contract;

namespace Tenure.Kubernetes.Tests;

/// <summary>What is refused, at start or by the API server, with the thing and the rule.</summary>
public sealed class RefusalTests(SharedApiServer shared) : ElectionTestBase, IClassFixture<SharedApiServer>
{
    private static readonly string TooLong = new('a', 254);

    public static TheoryData<string, string> BadNames => new()
    {
        { "a/b", "'a/b' cannot name a Lease: use 1 to 253 lower-case letters, digits, '-' and '.'" },
        { "Report", "'Report' cannot name a Lease" },
        { "-a", "'-a' cannot name a Lease" },
        { "a..b", "'a..b' cannot name a Lease" },
        { "выборы", "'выборы' cannot name a Lease" },
        { TooLong, $"'{TooLong}' cannot name a Lease" },
    };

    [SkippableTheory]
    [MemberData(nameof(BadNames))]
    public async Task A_LeaseName_that_no_Lease_can_have_stops_the_host(string name, string expected)
    {
        string kubeConfig = (await shared.Server).KubeConfig;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("work").UseKubernetes(kubernetes =>
        {
            kubernetes.KubeConfig = kubeConfig;
            kubernetes.LeaseName = name;
        });
        using IHost host = builder.Build();

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message
            .ShouldStartWith($"Election 'work', Kubernetes: LeaseName: {expected}");
        KubernetesOptions options = new() { KubeConfig = kubeConfig, LeaseName = name };
        Should.Throw<OptionsValidationException>(() => KubernetesElection.Create("work", options))
            .Message.ShouldContain(expected);
    }

    [SkippableTheory]
    [InlineData("LeaseName", "a/b", "default", 1000, 1000)]
    [InlineData("Namespace", "work", "My", 1000, 1000)]
    [InlineData("Namespace", "work", "a.b", 1000, 1000)]
    [InlineData("AttemptTimeout", "work", "default", 0, 1000)]
    [InlineData("AttemptTimeout", "work", "default", 60_001, 1000)]
    [InlineData("PollInterval", "work", "default", 1000, 0)]
    [InlineData("PollInterval", "work", "default", 1000, 3_600_001)]
    public async Task An_option_that_breaks_a_rule_is_reported_with_its_key(
        string key, string lease, string scope, int attemptMs, int pollMs)
    {
        KubernetesOptions broken = new()
        {
            KubeConfig = (await shared.Server).KubeConfig,
            LeaseName = lease,
            Namespace = scope,
            AttemptTimeout = TimeSpan.FromMilliseconds(attemptMs),
            PollInterval = TimeSpan.FromMilliseconds(pollMs),
        };

        Should.Throw<OptionsValidationException>(() => KubernetesElection.Create("work", broken)).Message.ShouldStartWith($"{key}: ");
    }

    [SkippableFact]
    public async Task A_group_is_refused_with_a_LeaseName_because_all_its_seats_would_be_that_Lease()
    {
        string kubeConfig = (await shared.Server).KubeConfig;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("orders")
            .UseKubernetes(kubernetes => (kubernetes.KubeConfig, kubernetes.LeaseName) = (kubeConfig, Election))
            .JoinGroup();
        using IHost host = builder.Build();

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message
            .ShouldStartWith("Election 'orders', Kubernetes: LeaseName: do not set it for a group");
    }

    [SkippableFact]
    public async Task An_election_of_any_name_can_be_held_in_a_Lease_of_another()
    {
        ApiServer server = await shared.Server;
        KubernetesOptions kubernetes = new() { KubeConfig = server.KubeConfig, LeaseName = Election };
        using LeaderElection candidate = KubernetesElection.Create("Reports/nightly", kubernetes);

        await using (Leadership leadership = await CampaignAsync(candidate)) leadership.Token.Scope.ShouldBe("Reports/nightly");

        (await server.ReadAsync(Election)).ShouldNotBeNull();
    }

    [SkippableFact]
    public async Task Credentials_that_are_wrong_end_the_campaign_with_where_they_come_from()
    {
        ApiServer server = await shared.Server;

        string refusal = await RefusedAsync(kubernetes => kubernetes.KubeConfig = server.WriteKubeConfig("token: nobody"));

        refusal.ShouldContain(
            $"GET leases \"{Election}\" in the namespace \"default\": Unauthorized (401 Unauthorized); the credentials come from ");
        refusal.ShouldEndWith("users 'me': user");
    }

    [SkippableFact]
    public async Task A_file_with_a_token_is_read_anew_for_each_request()
    {
        ApiServer server = await shared.Server;
        string token = server.Folder[$"token-{Election}"];
        await File.WriteAllTextAsync(token, "\n");
        void Configure(KubernetesOptions kubernetes) =>
            kubernetes.KubeConfig = server.WriteKubeConfig($"token: unused, tokenFile: '{token}'");
        Task<Leadership> campaign = CampaignAsync(Candidate(new KubernetesCoordinator(server, Configure), "a"));
        await File.WriteAllTextAsync(token, "outdated\n");
        campaign.IsCompleted.ShouldBeFalse();

        await File.WriteAllTextAsync(token, $"{ApiServer.Admin}\n");

        await (await campaign.WaitAsync(Deadline)).DisposeAsync();
    }

    [SkippableFact]
    public async Task A_client_certificate_is_shown_with_those_between_it_and_the_root()
    {
        ApiServer server = await shared.Server;
        string certificate = TestCertificates.Data(server.Certificates.ClientPem);
        string key = TestCertificates.Data(TestCertificates.KeyPem(server.Certificates.Client));
        string config = server.WriteKubeConfig($"client-certificate-data: {certificate}, client-key-data: {key}");

        await (await CampaignAsync(Candidate(new KubernetesCoordinator(server, kubernetes => kubernetes.KubeConfig = config), "a")))
            .DisposeAsync();
    }

    [SkippableFact]
    public async Task A_certificate_of_another_authority_is_refused()
    {
        ApiServer server = await shared.Server;
        using TestCertificates others = new();
        string config = server.WriteKubeConfig(
            "token: admin", $"server: '{server.Address}', certificate-authority-data: {others.AuthorityData}");

        (await RefusedAsync(kubernetes => kubernetes.KubeConfig = config))
            .ShouldContain("the server's certificate must come from the configured certificate authority");
    }

    [SkippableFact]
    public async Task A_certificate_for_another_name_is_refused_unless_the_kubeconfig_names_it()
    {
        ApiServer server = await shared.Server;
        string address = server.Address.Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
        string cluster = $"server: '{address}', certificate-authority-data: {server.Certificates.AuthorityData}";
        string named = server.WriteKubeConfig("token: admin", cluster + ", tls-server-name: kubernetes.test");

        (await RefusedAsync(kubernetes => kubernetes.KubeConfig = server.WriteKubeConfig("token: admin", cluster)))
            .ShouldContain("the server's certificate, of 'CN=kube-apiserver', is not valid for this host name");
        await (await CampaignAsync(Candidate(new KubernetesCoordinator(server, kubernetes => kubernetes.KubeConfig = named), "a")))
            .DisposeAsync();
    }

    [SkippableFact]
    public async Task A_namespace_that_is_missing_is_reported() =>
        (await RefusedAsync(kubernetes => kubernetes.Namespace = "missing"))
            .ShouldEndWith("namespaces \"missing\" not found (404 NotFound); create it by hand");

    private async Task<string> RefusedAsync(Action<KubernetesOptions> configure)
    {
        LeaderElection candidate = Candidate(new KubernetesCoordinator(await shared.Server, configure), "a");
        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate));
        refused.Message.ShouldStartWith("Kubernetes at ");
        refused.Message.ShouldNotContain('\n');
        return refused.Message;
    }
}
