using Tenure.Cli.Backends;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Backends;

/// <summary>What the environment says of Consul and ZooKeeper. Variables are written as a shell would have them before a command.</summary>
public sealed class ServiceVariablesTests
{
    [Theory]
    [InlineData("", "http://127.0.0.1:8500")]
    [InlineData("CONSUL_HTTP_SSL=1", "https://127.0.0.1:8500")]
    [InlineData("CONSUL_HTTP_SSL=false CONSUL_HTTP_ADDR=h:1", "h:1")]
    [InlineData("CONSUL_HTTP_SSL=true CONSUL_HTTP_ADDR=h:1", "https://h:1")]
    [InlineData("CONSUL_HTTP_SSL=true CONSUL_HTTP_ADDR=HTTP://h:1,https://g:1", "https://h:1 https://g:1")]
    [InlineData("CONSUL_HTTP_ADDR=unix:///run/consul.sock", "unix:///run/consul.sock")]
    public void An_agents_address_is_secure_where_TLS_is_requested(string environment, string addresses) =>
        string.Join(' ', Consul(environment).Addresses).ShouldBe(addresses);

    [Fact]
    public void Consuls_files_and_names_are_read_where_TLS_is_spoken_and_left_alone_elsewhere()
    {
        const string Files = "CONSUL_CACERT=ca CONSUL_CAPATH=folder CONSUL_CLIENT_CERT=own CONSUL_CLIENT_KEY=key "
            + "CONSUL_TLS_SERVER_NAME=s CONSUL_HTTP_ADDR=";

        ConsulOptions secure = Consul(Files + "https://h:1"), clear = Consul(Files + "http://h:1");

        (secure.TrustedCaFile, secure.CertificateFile, secure.KeyFile, secure.TlsServerName).ShouldBe(("ca", "own", "key", "s"));
        (clear.TrustedCaFile, clear.CertificateFile, clear.KeyFile, clear.TlsServerName).ShouldBe((null, null, null, null));
    }

    [Theory]
    [InlineData("CONSUL_HTTP_AUTH=app", "app", "")]
    [InlineData("CONSUL_HTTP_AUTH=app:a:b", "app", "a:b")]
    public void Consuls_user_may_have_a_password(string environment, string user, string password)
    {
        ConsulOptions consul = Consul(environment);

        (consul.UserName, consul.Password).ShouldBe((user, password));
    }

    [Theory]
    [InlineData("from-file\n", "from-file")]
    [InlineData("\n", "from-variable")]
    public void Consuls_token_is_the_files_unless_that_is_blank(string content, string token)
    {
        using TempFolder folder = new();
        File.WriteAllText(folder["token"], content);

        Consul($"CONSUL_HTTP_TOKEN=from-variable CONSUL_HTTP_TOKEN_FILE={folder["token"]}").Token.ShouldBe(token);
    }

    [Theory]
    [InlineData("CONSUL_HTTP_SSL=yes", "CONSUL_HTTP_SSL: 'yes' must be true or false")]
    [InlineData(
        "CONSUL_HTTP_SSL=true CONSUL_HTTP_ADDR=unix:///s",
        "CONSUL_HTTP_SSL: TLS does not work over a Unix domain socket such as 'unix:///s'")]
    [InlineData(
        "CONSUL_HTTP_SSL=true CONSUL_HTTP_SSL_VERIFY=0",
        "CONSUL_HTTP_SSL_VERIFY: the agents' certificates are always verified; "
        + "set CONSUL_CACERT to the certificate of the authority that signed them")]
    [InlineData("CONSUL_HTTP_TOKEN_FILE=/no/such", "CONSUL_HTTP_TOKEN_FILE: Could not find a part of the path '/no/such'.")]
    [InlineData("CONSUL_NAMESPACE=team", "CONSUL_NAMESPACE: elections work only in 'default', but not in 'team'")]
    [InlineData("CONSUL_PARTITION=team", "CONSUL_PARTITION: elections work only in 'default', but not in 'team'")]
    public void What_cannot_be_followed_of_Consuls_variables_is_refused(string environment, string why) =>
        Refusal(() => Consul(environment)).ShouldBe($"--backend consul: {why}");

    [Fact]
    public void Who_asks_ZooKeeper_and_how_is_read_from_the_environment()
    {
        ZooKeeperOptions zooKeeper =
            ZooKeeper("TENURE_ZOOKEEPER_AUTH=digest:app:a:b TENURE_ZOOKEEPER_ACCESS=creator TENURE_ZOOKEEPER_CACERT=ca");

        (zooKeeper.AuthScheme, zooKeeper.AuthData, zooKeeper.Access).ShouldBe(("digest", "app:a:b", ZooKeeperAccess.Creator));
        (zooKeeper.UseTls, zooKeeper.TrustedCaFile).ShouldBe((true, "ca"));
        ZooKeeper("").UseTls.ShouldBeFalse();
        ZooKeeper("TENURE_ZOOKEEPER_TLS=true CLIENT_JVMFLAGS=-Dzookeeper.client.secure=true").UseTls.ShouldBeTrue();
    }

    [Theory]
    [InlineData(
        "TENURE_ZOOKEEPER_AUTH=s3cret",
        "TENURE_ZOOKEEPER_AUTH: it must be a scheme and its credentials, such as digest:user:password")]
    [InlineData("TENURE_ZOOKEEPER_ACCESS=me", "TENURE_ZOOKEEPER_ACCESS: 'me' must be anyone or creator")]
    [InlineData("TENURE_ZOOKEEPER_TLS=1", "TENURE_ZOOKEEPER_TLS: '1' must be true or false")]
    [InlineData(
        "CLIENT_JVMFLAGS=-Dzookeeper.client.secure=true",
        "CLIENT_JVMFLAGS: it asks for TLS with zookeeper.client.secure, which only the Java client supports; "
        + "set TENURE_ZOOKEEPER_TLS=true instead")]
    public void What_makes_no_sense_of_ZooKeepers_variables_is_refused(string environment, string why) =>
        Refusal(() => ZooKeeper(environment)).ShouldBe($"--backend zookeeper: {why}");

    private static ConsulOptions Consul(string environment)
    {
        Func<string, string?> variables = Variables(environment);
        return new ConsulVariables(variables).Read(variables("CONSUL_HTTP_ADDR")?.Split(','));
    }

    private static ZooKeeperOptions ZooKeeper(string environment) => new ZooKeeperVariables(Variables(environment)).Read("h");

    private static Func<string, string?> Variables(string environment)
    {
        Dictionary<string, string> variables = environment.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(setting => setting.Split('=', 2)).ToDictionary(setting => setting[0], setting => setting[1]);
        return name => variables.GetValueOrDefault(name);
    }

    private static string Refusal(Action read)
    {
        CommandFailedException refused = Should.Throw<CommandFailedException>(read);
        refused.ExitCode.ShouldBe(ExitCode.WrongUsage);
        return refused.Message;
    }
}
