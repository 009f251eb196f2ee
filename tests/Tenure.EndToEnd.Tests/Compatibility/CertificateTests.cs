using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Tenure.EndToEnd.Tests.Security;

namespace Tenure.EndToEnd.Tests.Compatibility;

/// <summary>
/// Certificates and keys that etcd accepts are accepted, and those that it refuses are refused. etcd runs the same
/// tests in the long run.
/// </summary>
[Trait("Category", "All")]
public sealed class CertificateTests
{
    [SkippableTheory]
    [MemberData(nameof(SingleServer.Kinds), MemberType = typeof(SingleServer))]
    public async Task A_client_is_served_if_any_valid_path_leads_to_a_trusted_certificate(string kind)
    {
        await using SingleServer server = new(kind);
        server.Write("app.key", Chains.Client.KeyPem);
        Chain[] chains = [.. Chains.All(), .. await OfOpensslAsync(server)];
        WriteOwn(server);
        server.Write("trusted.pem", string.Concat(chains.Select(chain => chain.Trusted)));
        server.Write("app.pem", chains[0].Presented);
        await server.StartWithTlsAsync("--trusted-ca-file trusted.pem --client-cert-auth");
        // The lowest security level lets curl present what the server has to refuse.
        const string Request =
            "--ciphers DEFAULT@SECLEVEL=0 --cacert client.pem --cert app.pem --key app.key https://127.0.0.1:2379/version";
        await server.UntilAnswersAsync(Request);

        List<string> wrong = [];
        foreach (Chain chain in chains.Where(chain => kind == SingleServer.Tenure || chain.Name != Chains.WithPolicies))
        {
            server.Write("app.pem", chain.Presented);
            if (await server.AnswersAsync(Request) != chain.IsAccepted) wrong.Add(chain.Name);
        }

        wrong.ShouldBeEmpty();
    }

    /// <summary>Both servers read their files again for each connection to a host name, so one process serves all forms.</summary>
    [SkippableTheory]
    [MemberData(nameof(SingleServer.Kinds), MemberType = typeof(SingleServer))]
    public async Task A_key_is_read_by_its_content_whatever_surrounds_it(string kind)
    {
        await using SingleServer server = new(kind);
        WriteOwn(server);
        await server.StartWithTlsAsync();
        const string Request = "--cacert expected.pem https://localhost:2379/version";
        File.Copy(server.Folder["client.pem"], server.Folder["expected.pem"]);
        await server.UntilAnswersAsync(Request);

        List<string> refused = [];
        foreach ((string name, Holder holder, Func<string, (string Certificate, string Key)> files) in KeyForms())
        {
            string certificate = holder.Issue(holder);
            server.Write("expected.pem", certificate);
            server.Write("client.pem", files(certificate).Certificate);
            server.Write("client.key", files(certificate).Key);
            if (!await server.AnswersAsync(Request)) refused.Add(name);
        }

        refused.ShouldBeEmpty();
    }

    /// <summary>etcd is no control here. It presents its whole file, and curl does not find the valid path in it.</summary>
    [SkippableFact]
    public async Task The_server_presents_a_path_to_the_former_root_whatever_else_is_in_its_file()
    {
        await using SingleServer server = new(SingleServer.Tenure);
        Holder former = new("authority"), next = new("authority"), own = new("server");
        WriteOwn(server);
        server.Write("former.pem", former.Root(90, former.KeyId));
        server.Write("client.key", own.KeyPem);
        server.Write("client.pem", next.Sign(own, Holder.Hosts("127.0.0.1"), next.IssuerKeyId) + next.Root(90, next.KeyId)
            + CrossSigned(days: -1) + CrossSigned(days: 90));

        await server.StartWithTlsAsync();

        await server.UntilAnswersAsync("--cacert former.pem https://127.0.0.1:2379/version");

        string CrossSigned(double days) => former.Sign(next, days, Holder.Authority(), next.KeyId, former.IssuerKeyId);
    }

    /// <summary>The framework accepts a host that is only in the common name, which name constraints do not cover by themselves.</summary>
    [SkippableTheory]
    [InlineData("localhost", true)]
    [InlineData("elsewhere", false)]
    public async Task Name_constraints_apply_to_a_host_in_the_common_name(string permitted, bool isAccepted)
    {
        await using SingleServer server = new(SingleServer.Tenure);
        Holder authority = new("constrained"), own = new("localhost");
        byte[] limits = [0x30, 15, 0xA0, 13, 0x30, 11, 0x82, 9, .. System.Text.Encoding.ASCII.GetBytes(permitted)];
        WriteOwn(server);
        server.Write("ca.pem", authority.Root(90, new X509Extension("2.5.29.30", limits, critical: true)));
        server.Write("client.pem", authority.Sign(own));
        server.Write("client.key", own.KeyPem);
        await server.StartWithTlsAsync();
        await server.UntilAnswersAsync("--insecure https://127.0.0.1:2379/health");

        CommandOutput output = await server.ShellAsync(
            $"ETCDCTL_CACERT=ca.pem {TenureCommand.Program} '{TenureCommand.File}' member list --endpoints https://localhost:2379");

        if (isAccepted) output.ShouldSucceed();
        else output.ErrorText.ShouldContain("has name constraints that do not allow its names");
    }

    [SkippableTheory]
    [InlineData("-newkey ed25519 -noenc", "", "use an RSA or ECDSA key")]
    [InlineData(
        "-newkey rsa:2048 -passout pass:secret",
        "openssl pkey -in client.key -passin pass:secret -out plain && mv plain client.key",
        "as 'openssl pkey' does")]
    public async Task A_key_that_cannot_work_ends_the_start_with_one_line_whose_advice_works(string how, string cure, string advice)
    {
        await using SingleServer server = new(SingleServer.Tenure);
        WriteOwn(server);
        const string Make = "openssl req -x509 -subj /CN=n -addext subjectAltName=IP:127.0.0.1 -keyout client.key -out client.pem";
        await RunAsync(server, $"{Make} {how}");

        await server.StartWithTlsAsync();

        (await server.Process.WaitForExitAsync()).ShouldBe(2);
        server.Process.Errors.Lines.ShouldHaveSingleItem().ShouldEndWith(advice);
        await RunAsync(server, cure.Length > 0 ? cure : $"{Make} -newkey rsa:2048 -noenc");
        await server.StartWithTlsAsync();
        await server.UntilAnswersAsync("--cacert client.pem https://127.0.0.1:2379/health");
    }

    /// <summary>The new authority has the name of the old one, and no certificate has a key identifier.</summary>
    [SkippableFact]
    public async Task A_running_cluster_and_its_clients_change_their_authority()
    {
        await using SecureCluster cluster =
            await SecureCluster.StartAsync(2, "--trusted-ca-file", "FOLDER/ca.pem", "--election-timeout", "2000");
        using TestAuthority next = new("authority");
        cluster.Renew("old");
        cluster.Write("ca.pem", $"{cluster.Authority.Pem}\n{next.Pem}");
        (string certificate, string key) = next.Issue("server");
        cluster.Write("server.key", key);
        cluster.Write("server.pem", certificate);

        // Only new connections use the new files, and each write needs both members.
        await cluster.RestartAsync(1);
        foreach (string own in (string[])["old", "server"])
            await Eventually.IsTrueAsync(
                $"a write with the certificate '{own}'",
                async _ => (await cluster.EtcdctlAsAsync(own, "put", "a", "b")).ExitCode == 0);
        Dictionary<string, string> variables = new(cluster.Variables)
        {
            ["ETCDCTL_CERT"] = cluster.Folder["old.pem"],
            ["ETCDCTL_KEY"] = cluster.Folder["old.key"],
        };
        await Eventually.IsTrueAsync("tenure status succeeds", async _ =>
            (await Command.RunAsync(TenureCommand.Program, [TenureCommand.File, "status"], environment: variables)).ExitCode == 0);

        cluster.Write("ca.pem", next.Pem);
        (await cluster.EtcdctlAsAsync("old", "put", "a", "c", "--command-timeout", "1s")).ExitCode.ShouldNotBe(0);
        await Eventually.IsTrueAsync(
            "a write with the new certificate",
            async _ => (await cluster.EtcdctlAsAsync("server", "put", "a", "d")).ExitCode == 0);
    }

    private static void WriteOwn(SingleServer server)
    {
        Holder own = new("server");
        foreach (string port in (string[])["client", "peer"])
        {
            server.Write($"{port}.pem", own.Issue(own));
            server.Write($"{port}.key", own.KeyPem);
        }
    }

    private static IEnumerable<(string, Holder, Func<string, (string, string)>)> KeyForms()
    {
        RSA rsa = RSA.Create(2048);
        ECDsa curve = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        (string, AsymmetricAlgorithm, byte[])[] formats =
        [
            ("PKCS#1", rsa, rsa.ExportRSAPrivateKey()), ("RSA in PKCS#8", rsa, rsa.ExportPkcs8PrivateKey()),
            ("SEC1", curve, curve.ExportECPrivateKey()), ("ECDSA in PKCS#8", curve, curve.ExportPkcs8PrivateKey()),
        ];
        foreach ((string format, AsymmetricAlgorithm secret, byte[] content) in formats)
        {
            foreach (string label in (string[])["PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ECDSA PRIVATE KEY"])
                yield return ($"{format} as {label}", new Holder("n", secret), certificate =>
                    (certificate, PemEncoding.WriteString(label, content)));
        }

        Holder own = new("n");
        string key = own.KeyPem;
        yield return ("parameters first", own, certificate =>
            (certificate, $"-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n{key}"));
        yield return ("one file, the key first", own, certificate => (key + certificate, key + certificate));
        yield return ("one file, the key last", own, certificate => (certificate + key, certificate + key));
        yield return ("text around", own, certificate =>
            ($"subject=CN = n\n{certificate}the end", $"Bag Attributes\n    localKeyID: 01\n{key}\n# old\n"));
        yield return ("CRLF", own, certificate => (certificate.ReplaceLineEndings("\r\n"), key.ReplaceLineEndings("\r\n")));
        yield return ("spaces behind lines", own, certificate => (certificate.ReplaceLineEndings(" \n"), key.ReplaceLineEndings("\t\n")));
        yield return ("a header", own, certificate => (certificate, key.Insert(key.IndexOf('\n'), "\nComment: for n\n")));
        yield return ("a second key", own, certificate => (certificate, key + new Holder("other").KeyPem));
    }

    /// <summary>The chains that .NET cannot make.</summary>
    private static async Task<Chain[]> OfOpensslAsync(SingleServer server)
    {
        await RunAsync(server, """
            set -e
            for name in ed stranger; do openssl req -x509 -newkey ed25519 -noenc -subj /CN=ed -keyout $name.key -out $name.pem; done
            openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=rsa -keyout rsa.key -out rsa.pem
            sign() { openssl req -x509 -key app.key -subj /CN=app -CA $1.pem -CAkey $1.key $2 -addext authorityKeyIdentifier=none -out by-$1.pem; }
            sign ed; sign stranger; sign rsa -sha1
            """);
        return
        [
            new("an authority with Ed25519", true, Read("ed.pem"), Read("by-ed.pem")),
            new("a stranger with Ed25519", false, "", Read("by-stranger.pem")),
            new("a signature with SHA-1", false, Read("rsa.pem"), Read("by-rsa.pem")),
        ];

        string Read(string name) => File.ReadAllText(server.Folder[name]);
    }

    private static async Task RunAsync(SingleServer server, string script)
    {
        Installed.Program("openssl", "openssl");
        CommandOutput output = await server.ShellAsync(script);
        output.ShouldSucceed();
    }
}
