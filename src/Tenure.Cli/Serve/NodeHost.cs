using System.Runtime;
using Microsoft.Extensions.Logging;
using Tenure.Cli.LocalClusters;
using Tenure.Cli.Output;
using Tenure.Cli.Processes;
using Tenure.Embedded;
using Tenure.Node;
using Tenure.Node.Disk;
using Tenure.Node.Tls;
using Tenure.Server;
using Tenure.Server.Grpc;

namespace Tenure.Cli.Serve;

/// <summary>Runs one member and its server for clients, from start to end.</summary>
internal static class NodeHost
{
    /// <summary>The file descriptors that clients must leave for the log, snapshots, other members, probes and the runtime.</summary>
    private const int OwnFiles = 400;

    private static readonly TimeSpan FirstCheckTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConsoleTimeout = TimeSpan.FromSeconds(2);

    public static async Task<int> RunAsync(
        ServeSettings settings, bool isControlled, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        foreach (string warning in settings.Warnings) Warning.Say(warning);
        OpenedTls tls = settings.Tls.Open(settings, loggers.CreateLogger<ClusterNode>());
        DirectoryPreparation.Run(settings, loggers.CreateLogger<ClusterNode>());
        using ExpiryWarnings expiry = new(tls.Certificates, TimeProvider.System, loggers.CreateLogger<ClusterNode>());
        NodeSupervisor supervisor = new(settings.DataDirectory, TimeProvider.System);
        while (await RunOnceAsync(settings, tls, isControlled, loggers, supervisor, cancellationToken) is { } reason)
            await SayAsync(Console.Error, $"member {settings.Name} starts again, because {reason}");
        return ExitCode.Done;
    }

    private static int RoomForClients(int files) => Math.Max(files - OwnFiles, files / 4);

    /// <summary>Returns why the member must start again, or null if the process ends.</summary>
    private static async Task<string?> RunOnceAsync(
        ServeSettings settings,
        OpenedTls tls,
        bool isControlled,
        ILoggerFactory loggers,
        NodeSupervisor supervisor,
        CancellationToken cancellationToken)
    {
        NodeOptions options = await ClusterEntry.FindAsync(settings, tls.Peers, cancellationToken) with { PeerStreams = tls.Peers };
        WarnOfEvenVoters(options.Members.Count);
        await using ClusterNode node = StartNode(options with { PeerStreams = tls.Peers.With(new BlockingPeerSockets()) }, loggers);
        if (options.HashChecks.StopsIfDifferent) await WaitForFirstCheckAsync(node, cancellationToken);
        await using EtcdServer server = await StartServerAsync(node, settings, tls, loggers, cancellationToken);
        string serves = $"serves clients at {string.Join(",", settings.ListenClientUrls)}";
        await SayAsync(Console.Out, $"member {settings.Name} ({options.Id}) {serves}");
        _ = NotifyWhenReadyAsync(node, serves);
        foreach (Member member in node.Members) loggers.CreateLogger<ClusterNode>().MemberNamed(member.Id, member.Name);
        if (isControlled) TestControl.Start(node);
        if (settings.GivenCluster is { } named) _ = KnownMember.WarnOfOthersAsync(node, named, cancellationToken);

        await OtherCluster.WatchAsync(node, options, settings, cancellationToken);
        await WaitForEndAsync(node, cancellationToken);
        if (NodeSupervisor.IsTemporary(node.Failure)) return await WaitForRestartAsync(node, settings, supervisor, cancellationToken);
        if (cancellationToken.IsCancellationRequested) loggers.CreateLogger<ClusterNode>().ToldToStop();
        ServiceManager.Notify("STOPPING=1");
        await node.StepDownAsync();
        if (!node.IsRemoved) return null;
        await OtherCluster.RefuseIfReplacedAsync(
            settings, options.ClusterId, OtherCluster.PeersIn(node.Members, options), tls.Peers, CancellationToken.None);
        await SayAsync(
            Console.Error,
            $"member {settings.Name} ({options.Id}) was removed from the cluster and stops; "
            + $"you can delete '{settings.DataDirectory}'");
        return null;
    }

    /// <summary>
    /// Recovers without background collections. During one, an allocation can fail at the heap's limit although a blocking
    /// collection would make room, and no client waits for this member yet.
    /// </summary>
    private static ClusterNode StartNode(NodeOptions options, ILoggerFactory loggers)
    {
        GCLatencyMode usual = GCSettings.LatencyMode;
        GCSettings.LatencyMode = GCLatencyMode.Batch;
        try
        {
            return ClusterNode.Start(options, TimeProvider.System, loggers.CreateLogger<ClusterNode>());
        }
        catch (IOException exception) when (FullDisk.IsReasonOf(exception))
        {
            throw new CommandFailedException($"the disk of '{options.DataDirectory}' is full; free space or inodes, and start again");
        }
        finally
        {
            GCSettings.LatencyMode = usual;
        }
    }

    /// <summary>Without a result in time, the member serves clients, and still stops if a later result says so.</summary>
    private static async Task WaitForFirstCheckAsync(ClusterNode node, CancellationToken cancellationToken)
    {
        Task timeout = Task.Delay(FirstCheckTimeout + (2 * node.ElectionTimeoutMax), TimeProvider.System, cancellationToken);
        if (await Task.WhenAny(node.Completion, node.Integrity.FirstResult, timeout) == node.Completion)
            await WaitForEndAsync(node, cancellationToken);
    }

    private static async Task<EtcdServer> StartServerAsync(
        ClusterNode node, ServeSettings settings, OpenedTls tls, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        try
        {
            var options = new EtcdServerOptions
            {
                Listen = settings.ClientEndPoints(isSecure: false),
                ListenWithTls = settings.ClientEndPoints(isSecure: true),
                ListenForPages = settings.MetricsEndPoints(isSecure: false),
                ListenForPagesWithTls = settings.MetricsEndPoints(isSecure: true),
                Tls = tls.Clients,
                Certificates = tls.Certificates,
                OtherMembers = tls.ToClientPorts,
                CertificatesNameUsers = settings.Tls.Clients.Settings.NamesUsers,
                MaxCallsPerConnection = settings.MaxConcurrentStreams,
                MaxConnections = Math.Min(RoomForClients(Posix.MaxOpenFiles()), settings.MaxClientConnections),
                ElectionTimeoutMax = TimeSpan.FromMilliseconds(settings.ElectionMilliseconds),
                Tokens = settings.Tokens,
                KeepAlive = settings.KeepAlive,
            };
            return await EtcdServer.StartAsync(node, settings.Maintenance.AddTo(options), TimeProvider.System, loggers, cancellationToken);
        }
        catch (ListenException exception)
        {
            throw new UsageException(exception.Message);
        }
    }

    /// <summary>
    /// Notifies systemd when the member is ready. That is when the member has joined the cluster, as with etcd: before that it
    /// cannot serve a client.
    /// </summary>
    private static async Task NotifyWhenReadyAsync(ClusterNode node, string serves)
    {
        ServiceManager.Notify("STATUS=waits for a majority of the cluster");
        if (await node.Published) ServiceManager.Notify($"READY=1\nSTATUS={serves}");
    }

    private static void WarnOfEvenVoters(int voters)
    {
        if (voters % 2 != 0) return;
        Warning.Say(
            $"{voters} voters tolerate the loss of {(voters - 1) / 2}, and so do {voters - 1}. The last voter only "
            + "increases the majority. Use an odd number of voters.");
    }

    /// <summary>The server for clients stays, so that the health pages and the status show the reason.</summary>
    private static async Task<string?> WaitForRestartAsync(
        ClusterNode node, ServeSettings settings, NodeSupervisor supervisor, CancellationToken cancellationToken)
    {
        await node.DisconnectAsync();
        if (node.Status.Condition.HasFlag(MemberCondition.DiskFull))
        {
            string full =
                $"the disk of '{settings.DataDirectory}' is full, so member {settings.Name} confirms nothing until there is space";
            ServiceManager.Notify($"STATUS={full}");
            await SayAsync(Console.Error, full);
        }

        return await supervisor.WaitForRestartAsync(node.Failure, cancellationToken);
    }

    /// <summary>The console may be a file on the full disk, or a pipe that nobody reads. Neither may keep the member down.</summary>
    private static async Task SayAsync(TextWriter console, string text) => await Task.Run(() => console.WriteLine($"tenure: {text}"))
        .WaitAsync(ConsoleTimeout, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static async Task WaitForEndAsync(ClusterNode node, CancellationToken cancellationToken)
    {
        try
        {
            await node.Completion.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Somebody asked the member to stop. It now stops properly.
        }
        catch (Exception) when (NodeSupervisor.IsTemporary(node.Failure))
        {
            // The caller starts the member again.
        }
        catch (OutOfMemoryException)
        {
            throw new CommandFailedException($"the member stopped, because {MemoryBudget.TooSmall}");
        }
        catch (Exception exception) when (node.Completion.IsFaulted)
        {
            throw new CommandFailedException($"the member stopped, because its state can no longer be trusted: {exception.Message}");
        }
    }
}
