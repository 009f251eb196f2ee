using Tenure.Contract;
using Tenure.Kubernetes.Tests.Servers;

namespace Tenure.Kubernetes.Tests;

/// <summary>
/// The ways to an API server and into it that kubeconfigs of large clouds take: proxies, and plugins that give the
/// credentials.
/// </summary>
public sealed class AccessTests(SharedApiServer shared) : ElectionTestBase, IClassFixture<SharedApiServer>
{
    private readonly TempFolder _folder = new();

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        _folder.Dispose();
    }

    [SkippableFact]
    public async Task A_cluster_behind_a_proxy_is_asked_through_it()
    {
        ApiServer server = await shared.Server;
        await using StandInProxy proxy = new("me:se cret");

        await LeadAsync(
            $"token: {ApiServer.Admin}",
            $"server: '{server.Address}', certificate-authority-data: {server.Certificates.AuthorityData}, proxy-url: "
            + $"'http://me:se%20cret@127.0.0.1:{proxy.Port}'");

        proxy.Tunnels.ShouldContain(new Uri(server.Address).Authority);
    }

    [SkippableFact]
    public async Task A_proxy_that_refuses_is_reported_without_the_password()
    {
        ApiServer server = await shared.Server;
        await using StandInProxy proxy = new("me:secret");
        string config = server.WriteKubeConfig(
            $"token: {ApiServer.Admin}",
            $"server: '{server.Address}', proxy-url: 'http://me:wrong@127.0.0.1:{proxy.Port}'");
        using LeaderElection candidate = KubernetesElection.Create(
            Election, new KubernetesOptions { KubeConfig = config, AttemptTimeout = TimeSpan.FromSeconds(30) });

        string refusal = (await Should.ThrowAsync<LeaderElectionException>(async () => await candidate.GetLeaderAsync())).Message;

        refusal.ShouldContain($"through the proxy 127.0.0.1:{proxy.Port}: ");
        refusal.ShouldContain("407");
        refusal.ShouldNotContain("wrong");
    }

    [SkippableFact]
    public async Task A_plugin_gives_the_token_and_is_asked_again_when_the_server_refuses_it()
    {
        string plugin = WritePlugin($$"""
            printf '%s\n' "$KUBERNETES_EXEC_INFO" "$1" "$REGION" >>"$(dirname "$0")/asked"
            [ "$(wc -l <"$(dirname "$0")/asked")" -gt 3 ] && token={{ApiServer.Admin}} || token=outdated
            echo '{ "apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": { "token": "'$token'" } }'
            """);

        await LeadAsync($"exec: {{ apiVersion: client.authentication.k8s.io/v1, command: sh, args: "
            + $"['{plugin}', 'two words'], env: [{{ name: REGION, value: north }}] }}");

        string question = """{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","spec":{"interactive":false}}""";
        (await File.ReadAllLinesAsync(_folder["asked"])).ShouldBe([question, "two words", "north", question, "two words", "north"]);
    }

    [SkippableFact]
    public async Task A_plugin_gives_a_certificate_and_may_take_longer_than_an_attempt()
    {
        TestCertificates certificates = (await shared.Server).Certificates;
        await File.WriteAllTextAsync(_folder["answer"], new System.Text.Json.Nodes.JsonObject
        {
            ["apiVersion"] = "client.authentication.k8s.io/v1beta1",
            ["kind"] = "ExecCredential",
            ["status"] = new System.Text.Json.Nodes.JsonObject
            {
                ["clientCertificateData"] = certificates.ClientPem,
                ["clientKeyData"] = TestCertificates.KeyPem(certificates.Client),
                ["expirationTimestamp"] = "2199-01-01T00:00:00Z",
            },
        }.ToJsonString());
        string plugin = WritePlugin("""cd "$(dirname "$0")"; echo >>asked; sleep 2.5; cat answer""");

        await LeadAsync($"exec: {{ apiVersion: client.authentication.k8s.io/v1beta1, command: sh, args: ['{plugin}'] }}");

        (await File.ReadAllLinesAsync(_folder["asked"])).Length.ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_plugin_that_fails_is_reported_with_its_last_words_and_run_again()
    {
        string plugin = WritePlugin("echo first >&2; echo 'log in first' >&2; exit 3");
        string config = (await shared.Server).WriteKubeConfig(
            $"exec: {{ apiVersion: client.authentication.k8s.io/v1, command: sh, args: ['{plugin}'] }}");
        using LeaderElection candidate = KubernetesElection.Create(
            Election, new KubernetesOptions { KubeConfig = config, AttemptTimeout = TimeSpan.FromSeconds(30) });

        LeaderElectionException failed = await Should.ThrowAsync<LeaderElectionException>(async () => await candidate.GetLeaderAsync());

        failed.Message.ShouldContain("users 'me': user: exec: ");
        failed.Message.ShouldEndWith("/sh failed with exit code 3: log in first");
        failed.IsTransient.ShouldBeTrue();
    }

    private async Task LeadAsync(string user, string? cluster = null)
    {
        ApiServer server = await shared.Server;
        string config = server.WriteKubeConfig(user, cluster);
        await (await CampaignAsync(Candidate(new KubernetesCoordinator(server, kubernetes => kubernetes.KubeConfig = config), "a")))
            .DisposeAsync();
    }

    private string WritePlugin(string script)
    {
        File.WriteAllText(_folder["plugin"], script);
        return _folder["plugin"];
    }
}
