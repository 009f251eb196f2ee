using Tenure.Contract;
using Tenure.Kubernetes.Configuration;

namespace Tenure.Kubernetes.Tests.Configuration;

/// <summary>What a pod finds of its cluster.</summary>
public sealed class PodTests(SharedApiServer shared) : ElectionTestBase, IClassFixture<SharedApiServer>
{
    private readonly Dictionary<string, string> _variables = new() { ["KUBERNETES_SERVICE_HOST"] = "127.0.0.1" };
    private readonly TempFolder _account = new();

    private Machine Machine => new(name => _variables.GetValueOrDefault(name), _account["home"], _account.FullName);

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        _account.Dispose();
    }

    [SkippableFact]
    public async Task A_pod_leads_with_its_service_account_in_its_namespace()
    {
        ApiServer server = await shared.Server;
        WriteAccount(ApiServer.Admin, server.Certificates);
        _variables["KUBERNETES_SERVICE_PORT"] = $"{new Uri(server.Address).Port}";
        void Configure(KubernetesOptions kubernetes) => (kubernetes.KubeConfig, kubernetes.Machine) = (null, Machine);

        await using Leadership leadership = await CampaignAsync(Candidate(new KubernetesCoordinator(server, Configure), "a"));

        (await server.AskAsync(HttpMethod.Get, $"apis/coordination.k8s.io/v1/namespaces/kube-system/leases/{Election}"))
            .Code.ShouldBe(System.Net.HttpStatusCode.OK);
    }

    [Theory]
    [InlineData("10.0.0.1", "https://10.0.0.1/")]
    [InlineData("fd00::1", "https://[fd00::1]/")]
    public void The_servers_address_is_in_the_environment(string host, string expected)
    {
        using TestCertificates certificates = new();
        WriteAccount("first", certificates);
        (_variables["KUBERNETES_SERVICE_HOST"], _variables["KUBERNETES_SERVICE_PORT"]) = (host, "443");

        using Access access = Access.Find(new KubernetesOptions { Machine = Machine });

        access.Server.ShouldBe(new Uri(expected));
        access.CredentialsCanChange.ShouldBeTrue();
    }

    [Fact]
    public void A_pod_without_a_service_account_is_shown_what_its_spec_must_say()
    {
        _variables["KUBERNETES_SERVICE_PORT"] = "443";
        Refused().ShouldContain("token is missing: its spec must not set automountServiceAccountToken to false");

        _variables["KUBERNETES_SERVICE_PORT"] = "many";
        Refused().ShouldBe("KUBERNETES_SERVICE_HOST is set, but KUBERNETES_SERVICE_PORT is not a port");
    }

    private string Refused() =>
        Should.Throw<ConfigurationException>(() => Access.Find(new KubernetesOptions { Machine = Machine })).Message;

    [Fact]
    public void A_renewed_authority_replaces_the_former_one_unless_its_file_is_unusable()
    {
        using TestCertificates certificates = new();
        using TestAuthority renewed = new("renewed");
        WriteAccount("first", certificates);
        _variables["KUBERNETES_SERVICE_PORT"] = "443";
        using Access access = Access.Find(new KubernetesOptions { Machine = Machine });

        File.WriteAllText(_account["ca.crt"], renewed.Pem);
        access.ReloadAuthorities()!.Single().Subject.ShouldBe("CN=renewed");

        File.WriteAllText(_account["ca.crt"], "");
        access.ReloadAuthorities()!.Single().Subject.ShouldBe("CN=renewed");
    }

    private void WriteAccount(string token, TestCertificates certificates)
    {
        File.WriteAllText(_account["token"], token);
        File.WriteAllText(_account["namespace"], "kube-system\n");
        File.WriteAllText(_account["ca.crt"], certificates.AuthorityPem);
    }
}
