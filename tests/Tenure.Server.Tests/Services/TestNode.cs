using System.Net;
using Microsoft.Extensions.Logging;
using Tenure.Node;
using Tenure.Raft;
using Tenure.Server.Tests.Client;
using Tenure.Testing;

namespace Tenure.Server.Tests.Services;

/// <summary>A cluster of one on a disk of its own, served on a free port.</summary>
internal sealed class TestNode : IAsyncDisposable
{
    private readonly DirectoryInfo _directory;
    private readonly EtcdServer _server;
    private readonly LineLog _log;

    private TestNode(DirectoryInfo directory, LineLog log, ClusterNode node, EtcdServer server)
    {
        _directory = directory;
        _log = log;
        Node = node;
        _server = server;
        Client = new GrpcTestClient(server.Endpoints[0]);
    }

    public ClusterNode Node { get; }

    public GrpcTestClient Client { get; }

    public Uri Url => new($"http://{_server.Endpoints[0]}");

    public Task StopAsync() => _server.StopAsync();

    public static async Task<TestNode> StartAsync(
        Func<EtcdServerOptions, EtcdServerOptions>? change = null, TimeProvider? serverTime = null)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("tenure-server-tests-");
        NodeOptions nodeOptions = new()
        {
            DataDirectory = directory.FullName,
            ClusterId = 0xC1,
            Id = new NodeId(0xA1),
            Members = [new Member(new NodeId(0xA1), "alone", ["http://127.0.0.1:1"], ["http://127.0.0.1:2"])],
        };
        LineLog log = new(LogLevel.Error);
        ClusterNode node = ClusterNode.Start(nodeOptions, TimeProvider.System, log);
        EtcdServerOptions options = new() { Listen = [new IPEndPoint(IPAddress.Loopback, 0)] };
        EtcdServer server = await EtcdServer.StartAsync(
            node, change?.Invoke(options) ?? options, serverTime ?? TimeProvider.System, log, CancellationToken.None);

        // The first response waits for the first leader, on a busy machine for longer than a client would.
        using CancellationTokenSource deadline = TestDeadline.Start();
        while (!await AnswersAsync(node, deadline.Token))
        {
        }

        return new TestNode(directory, log, node, server);
    }

    private static async Task<bool> AnswersAsync(ClusterNode node, CancellationToken deadline)
    {
        try
        {
            await node.ReadAsync(deadline);
            return true;
        }
        catch (NodeException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _server.DisposeAsync();
        await Node.DisposeAsync();
        _directory.Delete(recursive: true);
        _log.Lines.ShouldBeEmpty();
    }
}
