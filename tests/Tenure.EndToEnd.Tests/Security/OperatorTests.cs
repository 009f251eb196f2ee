using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Tenure.Etcd;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Security;

/// <summary>Our own commands for operators, on a cluster with TLS and users.</summary>
[Trait("Category", "All")]
public sealed class OperatorTests
{
    [SkippableFact]
    public async Task Commands_that_need_root_say_so_and_take_the_user_of_etcdctl()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync(3, "--election-timeout", "2000");
        using PortLease port = PortLease.Take();
        (await cluster.EtcdctlAsync("user", "add", "root:top", "--command-timeout", "60s")).ShouldSucceed();
        (await cluster.EtcdctlAsync("auth", "enable", "--command-timeout", "60s")).ShouldSucceed();
        Dictionary<string, string> root = new(cluster.Variables) { ["ETCDCTL_USER"] = "root:top" };

        foreach (string line in (string[])
        [
            $"backup {cluster.Folder["backup"]}",
            "transfer",
            $"member add n3 --learner --peer-urls https://127.0.0.1:{port.Number}",
        ])
        {
            string[] command = [TenureCommand.File, .. line.Split(' ')];
            await Eventually.IsTrueAsync($"{line} asks for a user", async _ =>
                (await Command.RunAsync(TenureCommand.Program, command, environment: cluster.Variables)).ErrorText
                    .Contains("set ETCDCTL_USER"));
            await Eventually.IsTrueAsync(
                $"{line} succeeds",
                async _ => (await Command.RunAsync(TenureCommand.Program, command, environment: root)).ExitCode == 0);
        }
    }

    [SkippableFact]
    public async Task Commands_say_that_a_client_certificate_may_be_missing_or_wrong()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync(
            1, "--trusted-ca-file", "FOLDER/ca.pem", "--client-crl-file", "FOLDER/revoked.pem");
        Dictionary<string, string> revoked = new(cluster.Variables)
        {
            ["ETCDCTL_CERT"] = cluster.Folder["nobody.pem"],
            ["ETCDCTL_KEY"] = cluster.Folder["nobody.key"],
        };

        foreach (string line in (string[])["status --json", "doctor --json", "leader nightly", $"backup {cluster.Folder["backup"]}"])
        {
            (await SaidAsync(line, cluster.Variables)).ShouldContain("it may need a client certificate", customMessage: line);
            (await SaidAsync(line, revoked)).ShouldContain("it may not accept the client", customMessage: line);
        }

        // On a busy machine, the handshake can take longer than the second that a command gives each member.
        static Task<string> SaidAsync(string line, Dictionary<string, string> variables) => Eventually.HasAsync(line, async _ =>
        {
            CommandOutput output = await Command.RunAsync(
                TenureCommand.Program, [TenureCommand.File, .. line.Split(' ')], environment: variables);
            return output.HasTimedOut() ? null : output.Text + output.ErrorText;
        });
    }

    [SkippableFact]
    public async Task No_certificate_is_blamed_when_a_member_dies_that_has_responded_on_an_earlier_connection()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync();
        using X509Certificate2 authority = X509Certificate2.CreateFromPem(cluster.Authority.Pem);
        using Etcd.Grpc.NetworkChannel channel = new(
            new Uri(cluster.ClientUrl(0)), Eventually.Deadline, Connections.Tls.Options([authority], own: null));
        (long holder, long waiter) = (await GrantAsync(), await GrantAsync());
        await LockAsync(holder);
        channel.Reset();
        Task waiting = LockAsync(waiter);
        await Eventually.IsTrueAsync(
            "the second call waits", async _ => (await cluster.EtcdctlAsync("get", $"lock/{waiter:x}")).Lines.Count > 0);

        cluster.Members[0].Send(Signal.Kill);

        (await Should.ThrowAsync<EtcdException>(waiting)).Message.ShouldNotContain("certificate");

        async Task<long> GrantAsync() => (await channel.CallAsync(
            EtcdMethods.LeaseGrant, new LeaseGrantRequest { TTL = 600 }, LeaseGrantResponse.Parser, Eventually.Deadline, default)).ID;

        Task LockAsync(long lease) => channel.CallAsync(
            EtcdMethods.Lock,
            new LockRequest { Name = ByteString.CopyFromUtf8("lock"), Lease = lease },
            LockResponse.Parser,
            Eventually.Deadline,
            default);
    }
}
