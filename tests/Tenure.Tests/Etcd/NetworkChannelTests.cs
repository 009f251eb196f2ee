using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Tests.Etcd;

/// <summary>How calls end, as the other end sees it and as this one does.</summary>
public sealed class NetworkChannelTests : Contract.ElectionTestBase
{
    [Fact]
    public async Task A_watch_on_a_connection_that_was_dropped_fails_like_any_other_call()
    {
        using PortLease port = PortLease.Take();
        NetworkChannel channel = new(new Uri($"http://127.0.0.1:{port.Number}"), Eventually.Deadline);
        channel.Dispose();
        await Eventually.IsTrueAsync("it is closed in the background", async token =>
        {
            Task status = channel.CallAsync(EtcdMethods.Status, new StatusRequest(), StatusResponse.Parser, Eventually.Deadline, token);
            return (await Should.ThrowAsync<EtcdException>(status)).InnerException is ObjectDisposedException;
        });

        await using IEtcdWatch watch = channel.Watch(new WatchCreateRequest());

        (await Should.ThrowAsync<EtcdException>(watch.ReadAsync(CancellationToken.None))).IsTransient.ShouldBeTrue();
    }

    /// <summary>
    /// etcd counts every call by how it ended, and raises an alarm where many fail. A watch cannot end well: only its
    /// client ever ends it.
    /// </summary>
    [SkippableFact]
    [Trait("Category", "All")]
    public async Task Etcd_counts_no_failure_for_a_leadership_from_its_beginning_to_its_end()
    {
        await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync();
        EtcdOptions etcd = new() { Endpoints = { cluster.Members[0].ClientUrl } };
        using (LeaderElection election = LeaderElection.CreateEtcd(Election, etcd, new LeaderElectionOptions { LeaseDuration = Lease }))
        {
            await using Leadership leadership = await CampaignAsync(election);
            for (int renewals = 0; renewals < 5; renewals++) await RenewedAsync(leadership);
        }

        await UntilAsync(
            "the last renewal is counted",
            async () => await CountAsync("grpc_code=\"OK\",grpc_method=\"LeaseKeepAlive\"") >= 5);
        (await CountAsync("grpc_service=\"etcdserverpb.") - await CountAsync("grpc_code=\"OK\"")
            - await CountAsync("grpc_method=\"Watch\"")).ShouldBe(0);

        async Task<long> CountAsync(string label)
        {
            using HttpClient http = new();
            string metrics = await http.GetStringAsync(new Uri(cluster.Members[0].ClientUrl + "/metrics"));
            return metrics.Split('\n')
                .Where(line => line.StartsWith("grpc_server_handled_total{", StringComparison.Ordinal)
                    && line.Contains(label, StringComparison.Ordinal))
                .Sum(line => long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
        }
    }

    /// <summary>Another member may be one.</summary>
    [Fact]
    public async Task A_server_that_speaks_no_gRPC_is_unavailable()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.ConfigureKestrel(
            kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2));
        await using WebApplication web = builder.Build();
        await web.StartAsync();
        string address = web.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.Single();
        using NetworkChannel channel = new(new Uri(address), Deadline);

        EtcdException failed = await Should.ThrowAsync<EtcdException>(
            channel.CallAsync(
                EtcdMethods.Range,
                EtcdElectionKeys.LeaderQuery(Election),
                RangeResponse.Parser,
                Deadline,
                CancellationToken.None));

        failed.Status.ShouldBe(new GrpcStatus(GrpcStatusCode.Unavailable, "Bad gRPC response. HTTP status code: 404"));
    }

    [Theory]
    [InlineData("auth: revision in header is old", "InvalidArgument: etcdserver: revision of auth store is old")]
    [InlineData("etcdserver: requested lease not found", "NotFound: etcdserver: requested lease not found")]
    [InlineData("etcdserver: something new", "Unknown: etcdserver: something new")]
    public void An_error_without_a_code_of_its_own_is_known_by_its_text(string text, string known) =>
        KnownErrors.Recognise(new GrpcStatus(GrpcStatusCode.Unknown, text)).ToString().ShouldBe(known);
}
