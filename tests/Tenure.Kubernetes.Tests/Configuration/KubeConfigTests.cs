using System.Text;
using Microsoft.Extensions.Options;
using Tenure.Kubernetes.Configuration;

namespace Tenure.Kubernetes.Tests.Configuration;

/// <summary>How a kubeconfig is found and read, as kubectl would, and what of it is refused.</summary>
public sealed class KubeConfigTests : IDisposable
{
    private const string Contexts = """
        current-context: one
        contexts:
        - name: one
          context: { cluster: here, user: me, namespace: reports }
        - name: two
          context: { cluster: here, user: other }

        """;

    private const string Clusters = """
        clusters:
        - name: here
          cluster: { server: 'https://10.0.0.1:6443' }

        """;

    private const string Users = """
        users:
        - name: me
          user: { token: mine }
        - name: other
          user: { tokenFile: token.txt }

        """;

    private readonly TempFolder _folder = new();
    private readonly Dictionary<string, string> _variables = [];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_current_context_says_all()
    {
        using Access access = Find(Write("config", Contexts + Clusters + Users));

        access.Server.ShouldBe(new Uri("https://10.0.0.1:6443/"));
        access.Namespace.ShouldBe("reports");
        access.Token.ShouldBe("mine");
        access.CredentialsCanChange.ShouldBeFalse();
    }

    [Fact]
    public void Another_context_can_be_requested_and_paths_begin_at_the_files_folder()
    {
        using Access access = Find(Write("config", Contexts + Clusters + Users), context: "two");

        access.Namespace.ShouldBeNull();
        access.TokenFile.ShouldBe(_folder["token.txt"]);
        access.CredentialsCanChange.ShouldBeTrue();
    }

    [Fact]
    public void Of_several_files_the_first_that_says_something_is_right_and_missing_ones_count_as_empty()
    {
        string first = Write("first", "current-context: two\n" + Clusters.Replace("10.0.0.1", "10.0.0.2", StringComparison.Ordinal));
        string second = Write("second", Contexts + Clusters + Users);
        _variables["KUBECONFIG"] = string.Join(Path.PathSeparator, _folder["missing"], first, second);

        using Access access = Find();

        access.Server.Host.ShouldBe("10.0.0.2");
        access.TokenFile.ShouldBe(_folder["token.txt"]);
    }

    [Fact]
    public void The_users_own_file_is_found_where_nothing_is_said()
    {
        Directory.CreateDirectory(_folder[".kube"]);
        Write(".kube/config", Contexts + Clusters + Users);

        using Access access = Find();

        access.Token.ShouldBe("mine");
    }

    [Fact]
    public void A_config_in_JSON_is_one_too()
    {
        using Access access = Find(Write("config", """
            { "current-context": "one", "contexts": [{ "name": "one", "context": { "cluster": "here" } }],
              "clusters": [{ "name": "here", "cluster": { "server": "http://localhost:8001/proxy/" } }], "users": null }
            """));

        access.Server.ShouldBe(new Uri("http://localhost:8001/proxy/"));
        access.Token.ShouldBeNull();
    }

    [Fact]
    public void Certificates_are_read_from_files_and_from_what_is_written_there()
    {
        using TestCertificates certificates = new();
        Write("ca.crt", certificates.AuthorityPem);
        Write("me.crt", certificates.ClientPem);
        Write("me.key", TestCertificates.KeyPem(certificates.Client));
        string files = Contexts + """
            clusters: [{ name: here, cluster: { server: 'https://10.0.0.1', certificate-authority: ca.crt } }]
            users: [{ name: me, user: { client-certificate: me.crt, client-key: me.key } }]
            """;

        using Access access = Find(Write("config", files));

        access.Authorities!.Single().Subject.ShouldBe("CN=tenure-test-authority");
        (access.ClientCertificate is not null).ShouldBeTrue();
    }

    [Theory]
    [InlineData("as-user-extra: {}")]
    [InlineData("as: '', as-groups: [], as-uid: null, tokenFile: ~, username: '', password: \"\"")]
    [InlineData("auth-provider: {}, exec: null, client-certificate: '', client-key-data:")]
    public void What_is_empty_says_nothing(string nothing)
    {
        using Access access = Find(
            Write("config", Contexts + Clusters.Replace(
                "6443'", "6443', insecure-skip-tls-verify: false, proxy-url: '', extensions: []", StringComparison.Ordinal)
                + $"users: [{{ name: me, user: {{ token: mine, {nothing} }} }}]\npreferences: {{}}\n"));

        access.Token.ShouldBe("mine");
        access.Impersonation.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("users: [{ name: me, user: {} }]")]
    [InlineData("users: [{ name: me, user: null }]")]
    [InlineData("users: [{ name: me }]")]
    public void A_user_of_whom_nothing_is_said_has_no_credentials(string users)
    {
        using Access access = Find(Write("config", Contexts + Clusters + users));

        access.Token.ShouldBeNull();
    }

    [Fact]
    public void What_is_quoted_is_text_and_what_is_merged_in_counts()
    {
        using Access access = Find(Write("config", Contexts + Clusters + """
            users: [{ name: other, user: &other { token: 'null' } }, { name: me, user: { <<: *other, as: ~ } }]
            """));

        access.Token.ShouldBe("null");
    }

    [Theory]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", "\r\n")]
    [InlineData("utf-16BE", "\n")]
    public void It_may_be_written_as_Windows_does_it(string encoding, string lineEnd)
    {
        File.WriteAllText(_folder["config"], (Contexts + Clusters + Users).ReplaceLineEndings(lineEnd), Encoding.GetEncoding(encoding));

        using Access access = Find(_folder["config"]);

        access.Token.ShouldBe("mine");
    }

    [Fact]
    public void It_is_refused_in_an_encoding_that_would_have_to_be_guessed()
    {
        File.WriteAllText(_folder["config"], "# Büro\n" + Contexts, Encoding.Latin1);

        Refused(_folder["config"])
            .ShouldBe($"KubeConfig: {_folder["config"]}: the file must be in UTF-8, or in UTF-16 with a byte-order mark.");
    }

    [Fact]
    public void Who_asks_as_somebody_else_says_so_in_headers()
    {
        using Access access = Find(Write("config", Contexts + Clusters + """
            users: [{ name: me, user: { token: mine, as: jane, as-uid: 7, as-groups: [one, two], as-user-extra: { Why/not: [a, b] } } }]
            """));

        access.Impersonation.ShouldBe([
            ("Impersonate-User", "jane"), ("Impersonate-Uid", "7"), ("Impersonate-Group", "one"), ("Impersonate-Group", "two"),
            ("Impersonate-Extra-why%2Fnot", "a"), ("Impersonate-Extra-why%2Fnot", "b")]);
    }

    [Fact]
    public void The_environments_proxy_is_used_as_kubectl_does_and_the_clusters_own_goes_before_it()
    {
        (_variables["HTTPS_PROXY"], _variables["NO_PROXY"]) = ("proxy.test:3128", "10.0.0.0/8");
        using Access near = Find(Write("config", Contexts + Clusters + Users));
        using Access far = Find(Write("config", Contexts + Clusters.Replace("10.0.0.1", "11.0.0.1", StringComparison.Ordinal) + Users));
        using Access own = Find(
            Write(
                "config",
                Contexts + Clusters.Replace("6443'", "6443', proxy-url: 'socks5://own.test:1080'", StringComparison.Ordinal) + Users));

        near.Proxy.GetProxy(near.Server).ShouldBeNull();
        far.Proxy.GetProxy(far.Server).ShouldBe(new Uri("http://proxy.test:3128"));
        own.Proxy.GetProxy(own.Server)!.Authority.ShouldBe("own.test:1080");
    }

    [Fact]
    public async Task Nobody_receives_a_secret_in_clear_text()
    {
        using Access access = Find(Write("config", Contexts + Clusters.Replace("https", "http", StringComparison.Ordinal) + Users));

        (await access.ReadCredentialsAsync(CancellationToken.None)).ShouldBe(Credentials.None);
    }

    [Theory]
    [InlineData(
        "auth-provider: { name: gcp }",
        "auth-provider is not supported: give a token, a tokenFile, a client certificate or an exec plugin")]
    [InlineData("username: admin, password: secret", "username is not supported: Kubernetes has not accepted passwords since 1.19")]
    [InlineData("as-groups: [a]", "as-groups needs as, the user's name")]
    [InlineData("token: \"a\\nb\"", "token must be one line")]
    [InlineData("exec: { command: sh }", "exec: apiVersion is missing")]
    [InlineData(
        "exec: { command: sh, apiVersion: client.authentication.k8s.io/v1alpha1 }",
        "exec: apiVersion must be client.authentication.k8s.io/v1 or ")]
    [InlineData("exec: { apiVersion: client.authentication.k8s.io/v1 }", "exec: command is missing")]
    [InlineData(
        "exec: { apiVersion: client.authentication.k8s.io/v1, command: aws-iam, installHint: \"Get it\\nthere.\" }",
        "exec: command 'aws-iam' is not there: Get it there.")]
    [InlineData(
        "exec: { apiVersion: client.authentication.k8s.io/v1, command: sh, interactiveMode: Always }",
        "exec: interactiveMode Always is not supported")]
    [InlineData("client-certificate-data: '***', client-key-data: AA==", "client-certificate-data must be base64")]
    [InlineData("client-certificate-data: AA==", "set both client-certificate and client-key, or neither")]
    [InlineData("client-certificate-data: AAAA, client-key-data: AAAA", "client certificate and key must be PEM and belong together")]
    [InlineData("token: [a, b]", "token must be a string")]
    public void What_is_not_supported_of_a_user_is_refused_in_one_line(string user, string expected) =>
        Refusal(Contexts + Clusters + $"users: [{{ name: me, user: {{ {user} }} }}]\n")
            .ShouldContain($"config: users 'me': user: {expected}");

    [Theory]
    [InlineData(
        "server: 'https://10.0.0.1', insecure-skip-tls-verify: true",
        "insecure-skip-tls-verify is not supported: give the server's certificate-authority")]
    [InlineData("server: 'https://10.0.0.1', insecure-skip-tls-verify: maybe", "insecure-skip-tls-verify must be true or false")]
    [InlineData(
        "server: 'https://10.0.0.1', proxy-url: 'ftp://user:secret@proxy'",
        "proxy-url: it must be a proxy's address, such as http://proxy.example:3128")]
    [InlineData("namespace: x", "server is missing")]
    [InlineData("server: '10.0.0.1:6443'", "server must be an address such as https://10.0.0.1:6443, but is '10.0.0.1:6443'")]
    [InlineData("server: 'ftp://10.0.0.1'", "server must be an address")]
    [InlineData("server: 'https://10.0.0.1', certificate-authority-data: '***'", "certificate-authority-data must be base64")]
    [InlineData(
        "server: 'https://10.0.0.1', certificate-authority-data: AAAA",
        "certificate-authority: it must be certificates in PEM: there is no certificate in it")]
    [InlineData("server: 'https://10.0.0.1', certificate-authority: missing.crt", "missing.crt cannot be read")]
    public void What_is_wrong_with_a_cluster_is_refused_in_one_line(string cluster, string expected) =>
        Refusal(Contexts + $"clusters: [{{ name: here, cluster: {{ {cluster} }} }}]\n" + Users).ShouldContain(expected);

    [Theory]
    [InlineData("", "current-context is missing")]
    [InlineData("current-context: x\n", "there is no 'x' among the contexts")]
    [InlineData(Contexts, "there is no 'here' among the clusters")]
    [InlineData("current-context: x\ncontexts: [{ name: x }]\n", "contexts 'x': context: cluster is missing")]
    [InlineData(Contexts + Clusters, "there is no 'me' among the users")]
    [InlineData(Contexts + "clusters: [{ name: here }, { name: here }]\n", "clusters contains 'here' 2 times")]
    [InlineData("a: b: c\n", "the file is not a kubeconfig in YAML: ")]
    public void A_kubeconfig_that_leads_nowhere_is_refused_in_one_line(string text, string expected) =>
        Refusal(text).ShouldContain(expected);

    [Fact]
    public void What_is_not_there_is_reported()
    {
        Refused(_folder["missing"]).ShouldBe($"KubeConfig: there is no file {_folder["missing"]}.");
        Refused(null)
            .ShouldBe($"KubeConfig: there is no kubeconfig, neither KUBECONFIG nor {_folder[".kube/config"]}, and this "
                + "process is not in a pod: KUBERNETES_SERVICE_HOST is not set.");
    }

    private string Refusal(string text)
    {
        string refusal = Refused(Write("config", text));
        refusal.ShouldStartWith($"KubeConfig: {_folder["config"]}: ");
        refusal.ShouldNotContain('\n');
        return refusal;
    }

    private string Refused(string? path) =>
        Should.Throw<OptionsValidationException>(() => KubernetesElection.Create("work", Options(path, null))).Message;

    private Access Find(string? path = null, string? context = null) => Access.Find(Options(path, context));

    private KubernetesOptions Options(string? path, string? context) => new()
    {
        KubeConfig = path,
        Context = context,
        Machine = new Machine(name => _variables.GetValueOrDefault(name), _folder.FullName, _folder["account"]),
    };

    private string Write(string name, string text)
    {
        File.WriteAllText(_folder[name], text);
        return _folder[name];
    }
}
