using System.Diagnostics;
using Google.Protobuf;
using Tenure.Cli;
using Tenure.Cli.Clients;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Lab.Bench;

/// <summary>
/// Measures the handovers of etcd's election recipe: the leader deletes its key, the next candidate's watch reports
/// that, and the candidate confirms with a linearizable read that no older key is left.
/// </summary>
internal static class HandoverBenchmark
{
    private const string Scenario = "handover";

    public static async Task<List<Measurement[]>> RunAsync(BenchSession session, int handovers, CancellationToken cancellationToken)
    {
        Measurement[] results =
            [.. session.Clusters.Select(each => new Measurement(Scenario, each.Name, isRate: false) { Latencies = new() })];
        await session.InterleaveAsync(Scenario, async index =>
        {
            Latencies round = await RunOnceAsync(session.Clusters[index], handovers, cancellationToken);
            results[index].Rounds.Add(round.Milliseconds(50));
            results[index].Latencies!.Add(round);
        });
        return [results];
    }

    /// <summary>Each candidate uses the member after its predecessor's, so that leader and followers get equal shares.</summary>
    private static async Task<Latencies> RunOnceAsync(BenchCluster cluster, int handovers, CancellationToken cancellationToken)
    {
        ClusterView view = await cluster.ViewAsync(cancellationToken);
        NetworkChannel[] members = [.. view.Members.Select(cluster.ChannelOf)];
        long lease = await cluster.GrantAsync(1, cancellationToken);
        Latencies latencies = new();
        await CampaignAsync(0);
        for (int next = 1; next <= handovers; next++)
        {
            ByteString key = cluster.Key(next - 1);
            long revision = (await CampaignAsync(next)).Header.Revision;
            await using IEtcdWatch watch = MemberOf(next).Watch(new WatchCreateRequest { Key = key });
            await Watchers.ReadAsync(watch, cancellationToken);

            long began = Stopwatch.GetTimestamp();
            Task deleted = CallAsync(next - 1, EtcdMethods.DeleteRange, new DeleteRangeRequest { Key = key }, DeleteRangeResponse.Parser);
            Task<WatchResponse> notified = Watchers.ReadAsync(watch, cancellationToken);
            // A deletion that fails brings no event.
            await await Task.WhenAny(deleted, notified);
            await notified;
            RangeRequest older = new() { Key = cluster.Key(0), RangeEnd = cluster.Key(handovers + 1), MaxCreateRevision = revision - 1 };
            if ((await CallAsync(next, EtcdMethods.Range, older, RangeResponse.Parser)).Kvs.Count > 0)
                throw new CommandFailedException($"{cluster.Name} still has a key whose deletion it has reported");
            latencies.Record(Stopwatch.GetTimestamp() - began);
            await deleted;
        }

        await cluster.RevokeAsync(keep: 0);
        return latencies;

        NetworkChannel MemberOf(int candidate) => members[candidate % members.Length];

        // With the lease, a put that arrives after the clean-up fails.
        Task<PutResponse> CampaignAsync(int candidate) =>
            CallAsync(candidate, EtcdMethods.Put, new PutRequest { Key = cluster.Key(candidate), Lease = lease }, PutResponse.Parser);

        Task<T> CallAsync<T>(int candidate, string method, IMessage request, MessageParser<T> parser)
            where T : IMessage<T> => MemberOf(candidate).CallAsync(method, request, parser, BenchCluster.Timeout, cancellationToken);
    }
}
