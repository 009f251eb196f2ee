using System.Collections.Concurrent;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Etcd;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Etcd;

/// <summary>Which members are asked while the cluster's change, against stand-ins for them.</summary>
public sealed class DiscoveryTests : IDisposable
{
    private readonly List<string> _members = ["http://a:1", "http://b:1"];
    private readonly ConcurrentBag<StandInChannel> _reached = [];
    private readonly ConcurrentDictionary<Uri, long> _strangers = [];
    private readonly StandInChannel _named;
    private readonly EtcdClient _client;

    public DiscoveryTests()
    {
        _named = new StandInChannel("http://a:1") { Members = _members };
        _client = new EtcdClient([_named], TimeSpan.FromSeconds(1), ElectionRuntime.Of(new ManualTime()), NullLogger.Instance, Reach);

        StandInChannel Reach(Uri endpoint)
        {
            StandInChannel channel = new(endpoint.ToString())
            {
                Members = _members,
                ForeignResponse = _strangers.TryGetValue(endpoint, out long seconds) ? seconds : null,
            };
            _reached.Add(channel);
            return channel;
        }
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task A_member_that_the_cluster_names_no_more_is_asked_no_more_and_one_that_the_user_named_is()
    {
        await RenewAsync();
        await AsksAsync("http://a:1/", "http://b:1/");

        (_members[0], _members[1]) = ("http://c:1", "http://d:1");
        _named.IsReachable = false;
        await Should.ThrowAsync<EtcdException>(RenewAsync());
        await RenewAsync();

        await AsksAsync("http://a:1/", "http://c:1/", "http://d:1/");
        await Eventually.IsTrueAsync("the connections to the one that is gone are closed", () =>
            _reached.Where(channel => channel.Endpoint.Host == "b").All(channel => channel.IsDisposed));
    }

    /// <summary>It has the cluster's ids, as all have that were started alike; or it says yes to whatever it is asked.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(3600)]
    public async Task A_server_at_a_discovered_address_and_does_not_know_this_process_learns_of_no_election(long answer)
    {
        _strangers[new Uri("http://b:1")] = answer;
        _members.Add("http://c:1");

        await RenewAsync();

        await AsksAsync("http://a:1/", "http://c:1/");
        _reached.Single(channel => channel.Endpoint.Host == "b").Calls.ShouldBe([Wire.Etcd.EtcdMethods.LeaseTimeToLive]);
    }

    [Fact]
    public async Task A_discovered_address_that_is_another_clusters_by_now_has_to_prove_itself_again()
    {
        await RenewAsync();
        await AsksAsync("http://a:1/", "http://b:1/");
        _named.IsReachable = false;
        await Should.ThrowAsync<EtcdException>(RenewAsync());
        await RenewAsync();
        StandInChannel member = _reached.Single(channel => channel.Calls.Contains(Wire.Etcd.EtcdMethods.LeaseKeepAlive));

        _strangers[member.Endpoint] = 0;
        member.IsReachable = false;
        await Eventually.IsTrueAsync("it is asked for a proof", async _ =>
            (await Should.ThrowAsync<EtcdException>(RenewAsync())).Message
                .Contains("did not prove that it belongs to the cluster", StringComparison.Ordinal));

        _reached.ShouldAllBe(channel => channel == member || !channel.Calls.Contains(Wire.Etcd.EtcdMethods.LeaseKeepAlive));
    }

    [Fact]
    public async Task Whoever_asks_a_member_just_when_it_is_given_up_leaves_no_connection_behind()
    {
        StandInChannel channel = new();
        DiscoveredMember member = new(channel.Endpoint, _ => channel, TimeProvider.System, _ => Task.CompletedTask);
        member.Dispose();

        await member.CallAsync(
            Wire.Etcd.EtcdMethods.Range,
            new Wire.Protos.RangeRequest(),
            Wire.Protos.RangeResponse.Parser,
            TimeSpan.FromSeconds(1),
            default);

        await Eventually.IsTrueAsync("it is closed", () => channel.IsDisposed);
    }

    private Task RenewAsync() => _client.KeepAliveAsync(1, ByteString.Empty, TimeSpan.FromSeconds(10), default);

    private Task AsksAsync(params string[] endpoints) =>
        Eventually.IsTrueAsync(
            $"{string.Join(", ", endpoints)} are asked",
            () => _client.Endpoints.Select(each => each.ToString()).SequenceEqual(endpoints));
}
