using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tenure.Node.Peers;
using Tenure.Node.Tls;

namespace Tenure.Embedded.Tests;

/// <summary>Members that prove who they are, and deployments that change their credentials.</summary>
[Trait("Category", "Liveness")]
public sealed class SecurityTests
{
    private const string First = "0123456789abcdef0123456789abcdef";
    private const string Second = "fedcba9876543210fedcba9876543210";

    [Fact]
    public async Task Deployments_introduce_a_secret_and_replace_it()
    {
        await using Replicas replicas = new();
        // The log of the first member begins with a table that has nobody else.
        await replicas.StartAsync("a", "a");
        await replicas.WriteAsync('a', "kept");
        await replicas.StartAsync("bc", "abc");
        await replicas.RollAsync("a", "abc");
        await replicas.SeesAsync('c', voters: "abc");

        // A file or a variable often ends with a line break.
        replicas.Release = With(options => options.Secret = options.Name == "a" ? First + "\r\n" : First);
        await replicas.RollAsync("abc", "abc");
        await Eventually.IsTrueAsync("all refuse plain connections", () => "abc".All(
            name => File.Exists(Path.Combine(replicas.DirectoryOf(name), "authenticated"))));
        (await SendAsync(replicas.PortOf('a'), Discovery.EncodeQuestion())).ShouldBe(0);

        replicas.Release = With(options => (options.Secret, options.PreviousSecret) = (Second, First));
        await replicas.RollAsync("abc", "abc");
        replicas.Release = With(options => options.Secret = Second);
        await replicas.RollAsync("abc", "abc");
        (await replicas.ReadAsync('c')).ShouldBe("kept");

        await replicas.StopAsync("a");
        replicas.Release = With(_ => { });
        (await Should.ThrowAsync<LeaderElectionException>(replicas.StartAsync("a", "abc"))).Message.ShouldContain("set the Secret");
    }

    [Theory]
    [InlineData(Second, "tenure", "CallerRefused", "it uses a Secret that this member does not know", "compare the Secret")]
    [InlineData(null, "tenure", "CallerRefused", "it has neither the Secret nor a certificate", "compare the Secret")]
    [InlineData(First, "other", "OtherClusterCalled", "has the Cluster 'other'", "it has the Cluster 'tenure'")]
    public async Task A_replica_with_other_credentials_is_no_member_and_gets_one_line(
        string? secret, string cluster, string eventName, string refusal, string own)
    {
        await using Replicas replicas = new() { Release = With(options => options.Secret = First) };
        await replicas.StartAsync("a", "a");
        await replicas.LeaderAsync();

        replicas.Release = With(options => (options.Secret, options.Cluster) = (secret, cluster));
        await replicas.StartAsync("b", "ab");

        // The warning comes after five seconds, in which there were dozens of attempts.
        await replicas.LogOf('b').WaitForAsync("ClusterNeedsAttention", own);
        replicas.LogOf('a').TextsOf(eventName).ShouldHaveSingleItem().ShouldContain(refusal);
        (await replicas.HealthAsync('b')).Status.ShouldBe(HealthStatus.Degraded);
        Directory.GetFiles(replicas.DirectoryOf('b')).Select(Path.GetFileName).ShouldBe(["lock"]);
        await replicas.SeesAsync('a', voters: "a");
    }

    [Fact]
    public async Task A_caller_that_names_the_secret_but_lacks_its_key_is_refused()
    {
        await using Replicas replicas = new() { Release = With(options => options.Secret = First) };
        await replicas.StartAsync("a", "a");
        await replicas.LeaderAsync();
        using SharedSecret right = new(First), wrong = new(Second);
        SslClientAuthenticationOptions options = right.ForServer();
        options.ClientCertificateContext = wrong.ForServer().ClientCertificateContext;

        (await SendAsync(replicas.PortOf('a'), Discovery.EncodeQuestion(), right.ForServer())).ShouldBePositive();
        (await SendAsync(replicas.PortOf('a'), Discovery.EncodeQuestion(), options)).ShouldBe(0);

        await replicas.LogOf('a').WaitForAsync("CallerRefused", "it does not know the Secret");
    }

    [Fact]
    public async Task Damaged_introductions_get_no_data_and_one_line()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("a", "a");
        await replicas.LeaderAsync();
        string[] texts =
        [
            "", "null", "{}", "[", """{"ClusterName":"tenure","Name":"b","Address":"http://b:1","Id":{"Value":7},"Peers":{"b":null}}""",
            """{"ClusterName":"tenure","Name":"b\n","Address":"http://b:1","Id":{"Value":7},"Peers":{"b":"http://b:1"}}""",
        ];

        foreach (byte[] message in texts.Select(Message).Append([255, 255, 255, 255]))
            (await SendAsync(replicas.PortOf('a'), [.. Discovery.EncodeMeeting(), .. message])).ShouldBe(Handshake.HelloSize);

        await replicas.LogOf('a').WaitForAsync("PeerSentGarbage");
        replicas.LogOf('a').TextsOf("PeerSentGarbage").ShouldHaveSingleItem();
        await replicas.WriteAsync('a', "still works");

        static byte[] Message(string text) => [.. BitConverter.GetBytes(text.Length), .. System.Text.Encoding.UTF8.GetBytes(text)];
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task Certificates_replace_a_secret_and_another_authority_replaces_theirs()
    {
        using TempFolder files = new();
        using TestAuthority first = new("first"), second = new("second");
        await using Replicas replicas = new() { Release = With(options => options.Secret = First) };
        await replicas.StartAsync("abc", "abc");
        await replicas.WriteAsync('a', "kept");
        Write(first, first);

        replicas.Release = With(Certificates) + (options => options.Secret = First);
        await replicas.RollAsync("abc", "abc");
        replicas.Release = With(Certificates);
        await replicas.RollAsync("abc", "abc");
        Write(second, first, second);
        await replicas.RollAsync("a", "abc");
        Write(second, second);
        await replicas.RollAsync("b", "abc");

        (await replicas.ReadAsync('b')).ShouldBe("kept");
        await replicas.SeesAsync('b', voters: "abc");

        void Certificates(EmbeddedOptions options) =>
            (options.CertificateFile, options.KeyFile, options.TrustedCaFile) = (files["cert.pem"], files["key.pem"], files["ca.pem"]);

        void Write(TestAuthority signer, params TestAuthority[] trusted)
        {
            File.WriteAllLines(files["ca.pem"], trusted.Select(authority => authority.Pem));
            (string certificate, string key) = signer.Issue("member");
            File.WriteAllText(files["cert.pem"], certificate);
            File.WriteAllText(files["key.pem"], key);
        }
    }

    [Fact]
    public async Task A_clients_certificate_of_the_same_authority_is_refused()
    {
        using TempFolder files = new();
        using TestAuthority authority = new("company");
        await File.WriteAllTextAsync(files["ca.pem"], authority.Pem);
        await using Replicas replicas = new() { Release = Using(files, "a", authority.Issue("a")) };
        await replicas.StartAsync("a", "a");
        await replicas.LeaderAsync();

        replicas.Release = Using(files, "b", authority.IssueForClient("billing"));
        await replicas.StartAsync("b", "ab");

        await replicas.LogOf('a').WaitForAsync("CallerRefused", "is not valid for any host in Peers");
        await replicas.SeesAsync('a', voters: "a");
    }

    [Fact]
    public async Task Members_whose_certificates_are_refused_use_their_secret()
    {
        using TempFolder files = new();
        using TestAuthority authority = new("company"), other = new("other");
        (string Certificate, string Key) trusted = authority.Issue("member");
        await File.WriteAllTextAsync(files["ca.pem"], authority.Pem);
        await using Replicas replicas = new() { Release = Using(files, "a", trusted) + (options => options.Secret = First) };
        await replicas.StartAsync("a", "a");
        await replicas.LeaderAsync();

        // This member trusts the first one, so its own handshakes succeed.
        replicas.Release = Using(files, "b", other.Issue("member")) + (options => options.Secret = First);
        await replicas.StartAsync("b", "ab");

        await replicas.SeesAsync('b', voters: "a", learners: "b");
    }

    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Beyond_loopback_a_new_cluster_needs_credentials_and_an_existing_one_says_that_it_lacks_them()
    {
        Skip.If((await Command.RunAsync("unshare", ["-rn", "ip", "link", "set", "lo", "up"])).ExitCode != 0, "no network namespaces here");
        using TempFolder folder = new();

        await using ChildProcess refused = Start("--", "true");
        (await refused.WaitForExitAsync()).ShouldNotBe(0);
        refused.Errors.ToString().ShouldContain("anybody who reaches 10.9.0.1:7001 could become a member");
        Directory.GetFiles(folder["a"], "*.wal").ShouldBeEmpty();

        await using ChildProcess allowed = Start("--allow-unauthenticated", "--", "true");
        (await allowed.WaitForExitAsync()).ShouldBe(0, allowed.Errors.ToString());

        await using ChildProcess existing = Start("--", "bash", "-c", "echo hello > /dev/tcp/10.9.0.1/7001; exec sleep 600");
        await existing.Errors.WaitForAsync(line => line.Contains("before others can join", StringComparison.Ordinal), "it refuses");
        await existing.Errors.WaitForAsync(line => line.Contains("(unauthenticated)", StringComparison.Ordinal), "it warns");

        ChildProcess Start(params string[] rest) => ChildProcess.Start(
            "unshare",
            [
                "-rn", "sh", "-c", "ip link set lo up && ip address add 10.9.0.1/32 dev lo && exec \"$@\"", "sh", TenureCommand.Program,
                TenureCommand.File, "run", "nightly", "--peers", "a=10.9.0.1:7001", "--name", "a", "--data-dir", folder["a"], .. rest,
            ],
            new Dictionary<string, string> { ["XDG_STATE_HOME"] = folder["state"] });
    }

    private static Action<EmbeddedOptions> With(Action<EmbeddedOptions> credentials) =>
        (options => options.Elections = EmbeddedElections.OnStore) + credentials;

    private static Action<EmbeddedOptions> Using(TempFolder files, string name, (string Certificate, string Key) own)
    {
        File.WriteAllLines(files[name], [own.Certificate, own.Key]);
        return With(options =>
            (options.CertificateFile, options.KeyFile, options.TrustedCaFile) = (files[name], files[name], files["ca.pem"]));
    }

    /// <summary>Returns how many bytes the member sends before it closes the connection.</summary>
    private static async Task<int> SendAsync(int port, byte[] bytes, SslClientAuthenticationOptions? tls = null)
    {
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        using TcpClient client = new();
        await client.ConnectAsync("127.0.0.1", port, deadline.Token);
        await using Stream stream = tls is null ? client.GetStream() : new SslStream(client.GetStream());
        using MemoryStream response = new();
        try
        {
            if (stream is SslStream secure) await secure.AuthenticateAsClientAsync(tls!, deadline.Token);
            await stream.WriteAsync(bytes, deadline.Token);
            await stream.CopyToAsync(response, deadline.Token);
        }
        catch (IOException)
        {
            // A socket that is closed with unread bytes resets its connection.
        }

        return (int)response.Length;
    }
}
