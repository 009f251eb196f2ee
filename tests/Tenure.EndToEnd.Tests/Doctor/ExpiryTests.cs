using Tenure.EndToEnd.Tests.Compatibility;

namespace Tenure.EndToEnd.Tests.Doctor;

/// <summary>Certificates that expire are named, and new files end that without a restart.</summary>
[Trait("Category", "All")]
public sealed class ExpiryTests
{
    private const string AsClient = "--cacert ca.pem --cert app.pem --key app.key";

    private readonly Holder _authority = new("authority");

    [SkippableTheory]
    [InlineData(SingleServer.Tenure)]
    [InlineData(SingleServer.Etcd35)]
    [FollowsAdvice("issue a new certificate")]
    public async Task The_certificates_of_both_ports_and_the_commands_own_are_named_until_they_are_replaced(string kind)
    {
        await using SingleServer server = new(kind);
        await StartAsync(server, _authority.Root(), days: [1, 20.5, 5.5]);

        string[] found = (await UntilAsync(server, "--peer-cert-file")).Of("certificates");

        found.Length.ShouldBe(3);
        found[0].ShouldMatch("^danger: the certificate of 'CN=client' expires in 2[34].* h, on .* UTC: --cert-file of default$");
        found[1].ShouldMatch("^danger: the certificate of 'CN=app' expires in 5 days, on .* UTC: ETCDCTL_CERT of this command$");
        found[2].ShouldMatch("^note: the certificate of 'CN=peer' expires in 20 days, on .* UTC: --peer-cert-file of default$");
        foreach (string name in (string[])["client", "peer", "app"]) Issue(server, name, days: 90);
        await UntilAsync(server, "ok: the first one expires on");
    }

    [SkippableFact]
    [FollowsAdvice("issue a new certificate", "add the renewed authority")]
    public async Task Authorities_are_named_in_the_log_and_the_metrics_and_so_is_what_has_expired_when_no_member_responds()
    {
        await using SingleServer server = new(SingleServer.Tenure);
        string expiring = _authority.Root(3), former = new Holder("former one").Root(-1);
        await StartAsync(server, expiring + former, days: [90, 90, 90]);

        await server.Process.Errors.WaitForAsync(
            line => line.Contains("[1030] The certificate of 'CN=authority' in --trusted-ca-file expires on"), "a warning");
        await server.Process.Errors.WaitForAsync(
            line => line.Contains("[1031] The certificate of 'CN=former one' in --trusted-ca-file has expired"),
            "a warning");
        (await server.ShellAsync($"curl -s --noproxy '*' {AsClient} https://127.0.0.1:2379/metrics")).Lines
            .Where(line => line.StartsWith("tenure_certificate_expiry_timestamp_seconds{", StringComparison.Ordinal))
            .Select(line => line.Split('"')[1])
            .ShouldBe(["--cert-file", "--trusted-ca-file", "--trusted-ca-file", "--peer-cert-file"]);
        string[] found = (await UntilAsync(server, "CN=authority")).Of("certificates");
        found[0].ShouldMatch("^danger: .* expires in 2 days, .*: --trusted-ca-file of default, ETCDCTL_CACERT of this command$");
        found[1].ShouldStartWith("note: the certificate of 'CN=former one' has expired on ");

        // The authority that has expired goes, and the one that was renewed may stay.
        server.Write("ca.pem", expiring + _authority.Root());
        await UntilAsync(server, "ok: the first one expires on");

        // A member takes no certificate that has expired already, so this one has to be read in time.
        await Eventually.IsTrueAsync("the member presents a certificate for three seconds", async _ =>
        {
            Issue(server, "client", TimeSpan.FromSeconds(3).TotalDays);
            return await server.AnswersAsync($"{AsClient} --pinnedpubkey client.pub https://127.0.0.1:2379/version");
        });
        (await UntilAsync(server, "broken: the certificate of 'CN=client' has expired on")).ExitCode.ShouldBe(1);
        Issue(server, "client", days: 90);
        await UntilAsync(server, "ok: the first one expires on");
    }

    private static Task<Findings> UntilAsync(SingleServer server, string text) => Findings.UntilAsync(
        server.Fill("https://127.0.0.1:2379"),
        "certificates",
        text,
        new Dictionary<string, string>
        {
            ["ETCDCTL_CACERT"] = server.Folder["ca.pem"],
            ["ETCDCTL_CERT"] = server.Folder["app.pem"],
            ["ETCDCTL_KEY"] = server.Folder["app.key"],
        });

    /// <param name="days">How long the certificates of the client port, of the peer port and of the client are valid.</param>
    private async Task StartAsync(SingleServer server, string trusted, double[] days)
    {
        server.Write("ca.pem", trusted);
        foreach ((string name, double valid) in ((string[])["client", "peer", "app"]).Zip(days)) Issue(server, name, valid);
        await server.StartWithTlsAsync("--trusted-ca-file ca.pem");
        await server.UntilAnswersAsync($"{AsClient} https://127.0.0.1:2379/health");
    }

    private void Issue(SingleServer server, string name, double days)
    {
        Holder holder = new(name);
        server.Write($"{name}.key", holder.KeyPem);
        server.Write($"{name}.pub", holder.Key.ExportSubjectPublicKeyInfoPem() + "\n");
        server.Write($"{name}.pem", _authority.Issue(holder, days));
    }
}
