using Tenure.Cli.Clients;

namespace Tenure.Cli.Tests.Clients;

/// <summary>What etcd's own client reads from the environment, held against what that client does with it.</summary>
public sealed class EtcdctlVariablesTests
{
    [Theory]
    [InlineData("a:1", "a:1")]
    [InlineData("a:1 https://b:1", "a:1 https://b:1", "ETCDCTL_INSECURE_TRANSPORT=true")]
    [InlineData("a:1 https://b:1", "https://a:1 https://b:1", "ETCDCTL_INSECURE_TRANSPORT=F")]
    [InlineData("a:1", "https://a:1", "ETCDCTL_CACERT=ca.pem")]
    [InlineData("a:1", "https://a:1", "ETCDCTL_CERT=own.pem", "ETCDCTL_KEY=own.key", "ETCDCTL_INSECURE_TRANSPORT=true")]
    [InlineData("a:1", "https://a:1", "ETCDCTL_DISCOVERY_SRV=example.org", "ETCDCTL_INSECURE_DISCOVERY=false")]
    [InlineData("a:1", "a:1", "ETCDCTL_CACERT=", "ETCDCTL_INSECURE_TRANSPORT=", "ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true")]
    public void An_endpoint_without_a_scheme_is_reached_as_etcds_client_reaches_it(
        string typed, string reached, params string[] variables) =>
        Read(typed, variables).Endpoints.ShouldBe(reached.Split(' '));

    [Theory]
    [InlineData("ann", "a:b", "ETCDCTL_USER=ann:a:b")]
    [InlineData("ann", "b", "ETCDCTL_USER=ann", "ETCDCTL_PASSWORD=b")]
    [InlineData("ann:a", "b", "ETCDCTL_USER=ann:a", "ETCDCTL_PASSWORD=b")]
    [InlineData(null, null, "ETCDCTL_PASSWORD=b")]
    public void A_user_is_who_etcds_client_takes_him_for(string? user, string? password, params string[] variables)
    {
        EtcdOptions etcd = Read("a:1", variables);

        (etcd.UserName, etcd.Password).ShouldBe((user, password));
    }

    [Theory]
    [InlineData(
        "http://a:1",
        "ETCDCTL_INSECURE_TRANSPORT means TLS, so no endpoint may begin with http://",
        "ETCDCTL_INSECURE_TRANSPORT=false")]
    [InlineData("https://a:1 HTTP://b:1", "ETCDCTL_CACERT means TLS, so no endpoint may begin with http://", "ETCDCTL_CACERT=ca.pem")]
    [InlineData("a:1", "ETCDCTL_INSECURE_TRANSPORT 'no': it must be true or false", "ETCDCTL_INSECURE_TRANSPORT=no")]
    [InlineData("a:1", "ETCDCTL_USER: write NAME:PASSWORD, or set the password in ETCDCTL_PASSWORD", "ETCDCTL_USER=ann")]
    [InlineData(
        "a:1",
        "ETCDCTL_AUTH_JWT_TOKEN: a token would expire while the leader leads; set ETCDCTL_USER instead, and unset this variable",
        "ETCDCTL_AUTH_JWT_TOKEN=t")]
    [InlineData(
        null,
        "ETCDCTL_DISCOVERY_SRV: members are not looked up in the DNS; set --endpoints instead",
        "ETCDCTL_DISCOVERY_SRV=example.org")]
    [InlineData(
        "https://a:1",
        "ETCDCTL_INSECURE_SKIP_TLS_VERIFY: the servers' certificates are always verified; "
        + "set ETCDCTL_CACERT to the certificate of the authority that signed them, and unset this variable",
        "ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true")]
    public void What_would_lead_elsewhere_or_be_less_safe_is_refused_in_one_line(string? typed, string line, string variable)
    {
        CommandFailedException refused = Should.Throw<CommandFailedException>(() => Read(typed, variable));

        (refused.Message, refused.ExitCode).ShouldBe((line, ExitCode.WrongUsage));
    }

    private static EtcdOptions Read(string? typed, params string[] variables)
    {
        Dictionary<string, string> environment =
            variables.Select(variable => variable.Split('=', 2)).ToDictionary(parts => parts[0], parts => parts[1]);
        return new EtcdctlVariables(environment.GetValueOrDefault).Read(typed?.Split(' '));
    }
}
