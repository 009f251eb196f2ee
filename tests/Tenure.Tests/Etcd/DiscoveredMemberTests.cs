using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Etcd;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Tests.Etcd;

/// <summary>Who learns of a user at an address that nobody but the cluster has named.</summary>
public sealed class DiscoveredMemberTests
{
    [Fact]
    public async Task Over_plain_http_nobody_there_is_asked_anything()
    {
        await using EtcdWithUsers etcd = await EtcdWithUsers.StartAsync();
        LineLog log = new();
        using EtcdClient client = EtcdClient.Connect(Options(etcd), ElectionRuntime.Of(TimeProvider.System), log);

        await client.RangeAsync(new RangeRequest(), default);

        (await log.WaitForAsync("MemberUnproven")).ShouldEndWith(
            $"{etcd.Told.Authority}: Unavailable: with a user name, only https is allowed for members that are not among the endpoints");
        etcd.Calls.ShouldAllBe(call => call.Port == etcd.Named.Port);
    }

    [Fact]
    public async Task Over_https_the_member_there_is_asked_with_a_token_and_counts()
    {
        using TempFolder folder = new();
        using TestAuthority root = new("root");
        await File.WriteAllTextAsync(folder["root.pem"], root.Pem);
        (string certificate, string key) = root.Issue("server");
        using X509Certificate2 server = X509Certificate2.CreateFromPem(certificate, key);
        await using EtcdWithUsers etcd = await EtcdWithUsers.StartAsync(server);
        EtcdOptions options = Options(etcd);
        options.TrustedCaFile = folder["root.pem"];
        using EtcdClient client = EtcdClient.Connect(options, ElectionRuntime.Of(TimeProvider.System), NullLogger.Instance);

        await client.RangeAsync(new RangeRequest(), default);

        await Eventually.IsTrueAsync("the told member counts", () => client.Endpoints.SequenceEqual([etcd.Named, etcd.Told]));
        etcd.Calls.ShouldContain((etcd.Told.Port, EtcdMethods.LeaseTimeToLive));
    }

    private static EtcdOptions Options(EtcdWithUsers etcd) =>
        new() { Endpoints = { etcd.Named.ToString() }, AttemptTimeout = Eventually.Deadline, UserName = "elector", Password = "secret" };
}
