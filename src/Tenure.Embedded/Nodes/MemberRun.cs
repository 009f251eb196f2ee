using Microsoft.Extensions.Logging;
using Tenure.Node;
using Tenure.Node.Log;
using Tenure.Node.Peers;
using Tenure.Node.Recovery;
using Tenure.Node.Tls;
using Tenure.Protocols;
using Tenure.Raft.Rosters;

namespace Tenure.Embedded;

/// <summary>
/// One run of a member with one id: it waits for its admission if it has no log, and then runs a node until that stops. The
/// decisions are those of <see cref="Admission"/> and <see cref="MemberPlan"/> (ADR 108).
/// </summary>
internal sealed class MemberRun : IAsyncDisposable
{
    /// <summary>A recovery cannot be undone, and the names of living members may resolve late.</summary>
    private static readonly TimeSpan RecoveryDelay = TimeSpan.FromSeconds(10);

    /// <summary>A shorter outage is usually a restart, so no message suggests a recovery before that.</summary>
    private static readonly TimeSpan LongOutage = TimeSpan.FromMinutes(1);

    private readonly EmbeddedOptions _options;
    private readonly ElectionRuntime _runtime;
    private readonly ILogger _logger;
    private readonly MemberDirectory _directory;
    private readonly MemberSetup _setup;
    private readonly MemberStreams _streams;
    private readonly ExpiryWarnings _expiry;
    private readonly PeerTimeouts _timeouts;
    private readonly PeerHooks _hooks;
    private readonly ClusterLog _log;

    /// <summary>Null once the node runs, because it has a whole store.</summary>
    private StoppedMember? _stored;

    private MonotonicTime _workedAt;

    /// <param name="directory">This run disposes of it.</param>
    /// <exception cref="NodeStartException">The options do not fit the directory.</exception>
    /// <exception cref="TlsFileException">A certificate's file cannot be used.</exception>
    public MemberRun(EmbeddedOptions options, MemberDirectory directory, Func<Presence> presence, ElectionRuntime runtime, ILogger logger)
    {
        (_options, _directory, _runtime, _logger) = (options, directory, runtime, logger);
        _stored = directory.Read();
        _setup = new MemberSetup(options, _stored);
        if (directory.IsAuthenticated && !options.HasCredentials && !options.AllowUnauthenticated)
            throw new NodeStartException("its cluster accepts only authenticated members; set the Secret or the certificate again");
        _streams = new MemberStreams(options, AllowsPlain(), logger);
        Meeting = new Meeting(() => _setup.Self with { Presence = presence() }, _streams, options.ElectionTimeout, runtime, logger);
        _streams.KnownUrls = () => _setup.Self.Peers.Values.Concat(Meeting.Own.Members.Select(member => member.Address));
        _timeouts = new PeerTimeouts(options.ShortestElectionTimeout);
        _hooks = new PeerHooks(Meeting.ServeAsync, _timeouts.Note) { UrlFragment = _timeouts.OwnFragment };
        _expiry = new ExpiryWarnings(() => _streams.Certificates, runtime.Time, logger);
        _log = new ClusterLog(options.Name, runtime, logger);
        _workedAt = runtime.Clock.Now;
    }

    public Meeting Meeting { get; }

    /// <summary>Null until the other replicas were polled.</summary>
    public ClusterReport? Report { get; private set; }

    /// <summary>Returns the node as soon as this replica has a cluster.</summary>
    /// <param name="waits">Called when nothing refuses this replica, but it has to wait for others.</param>
    /// <exception cref="NodeStartException">The member is refused, or cannot use its directory or its port.</exception>
    public async Task<RunningNode> StartAsync(Action waits, TimeProvider time, CancellationToken stop)
    {
        Introduction self = _setup.Self;
        ulong cluster = self.Cluster;
        if (_stored is null || _options.RecoverFrom?.Trim() == ClusterReport.RecoveryKeyOf(self))
        {
            // The node will open the port again. Until then, it serves only introductions.
            await using TcpPeerNetwork port = TcpPeerNetwork.StartWithoutNode(_setup.Listen, _streams, _hooks, time, _logger);
            for (Meeting.Refresh(); !Meeting.HasPolledAll; Meeting.Refresh()) await _runtime.DelayAsync(Meeting.Interval / 8, stop);
            cluster = _stored is null ? await AwaitAdmissionAsync(waits, stop) : await RecoverAsync(_stored, stop);
        }

        bool isAuthenticated = _options.HasCredentials && !_streams.AllowsPlain;
        if (_directory.IsAuthenticated != isAuthenticated) MemberDirectory.SetAuthenticated(_options.DataDirectory, isAuthenticated);
        _stored = null;
        _directory.Dispose();
        ClusterNode node = ClusterNode.Start(_setup.ToNodeOptions(new LogIdentity(cluster, self.Id), _streams, _hooks), time, _logger);
        Meeting.Node = node;
        return new RunningNode(node, _options, Meeting, _timeouts, _runtime, time, _logger);
    }

    /// <summary>Reports the other replicas to the node, until it stops.</summary>
    public async Task AttendAsync(ClusterNode node, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && !node.Completion.IsCompleted)
        {
            Meeting.Refresh();
            Introduction own = Meeting.Own;
            if (Meeting.Read(roster => Admission.MustStartOver(own, roster))) node.StopRemoved();
            else node.Report(own, Meeting.Read(roster => roster.PeersOf(own)));
            RefusePlainIfAllCan(node);
            // The log is being applied at first, and has former tables of members.
            bool isCurrent = node.Published.IsCompleted || (node.Status.Applied >= node.Status.Commit && own.IsAmong(own.Members));
            Publish(isCurrent ? own : own with { Members = [] }, step: null);
            await node.Completion.WaitAsync(Meeting.Interval, _runtime.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Meeting.DisposeAsync();
        _expiry.Dispose();
        _streams.Dispose();
        _directory.Dispose();
    }

    private bool AllowsPlain()
    {
        if (_options.AllowUnauthenticated || (!_options.HasCredentials && _setup.MayBeOpen)) return true;
        // Without credentials, an empty replica may still join a cluster that has none.
        if (_stored is null) return !_options.HasCredentials;
        // A single member of an earlier version had no port, so an upgrade must not open one to everybody.
        bool isAlone = _setup.Self is { Members.Count: 1, Peers.Count: 1 } self && self.IsAmong(self.Members) && _options.IsListed;
        return !_directory.IsAuthenticated && !isAlone;
    }

    private async Task<ulong> AwaitAdmissionAsync(Action waits, CancellationToken stop)
    {
        MonotonicTime since = _options.HasNewPorts ? MonotonicTime.LongAgo : _runtime.Clock.Now;
        for (; ; await _runtime.DelayAsync(Meeting.Interval, stop))
        {
            Meeting.Refresh();
            Introduction own = Meeting.Own;
            AdmissionStep step = Meeting.Read(roster => Admission.Decide(own, roster, since, _runtime.Clock.Now));
            if (step is Join join) return join.Cluster;
            if (step is not AwaitCluster && !_options.HasCredentials && !_setup.MayBeOpen && (step is Found || Report is null))
                throw new NodeStartException(
                    $"anybody who reaches {_setup.Listen} could become a member; set the same Secret on all replicas, "
                    + "or a CertificateFile, or AllowUnauthenticated");
            if (step is Found cluster) return _directory.Found(own, cluster);
            Publish(own, step);
            waits();
        }
    }

    /// <summary>Returns the cluster to start in. If that is the former one, the next write there makes the option's value stale.</summary>
    private async Task<ulong> RecoverAsync(StoppedMember stored, CancellationToken stop)
    {
        Introduction own = _setup.Self;
        MonotonicTime due = _runtime.Clock.Now + RecoveryDelay;
        for (; _runtime.Clock.Now < due; await _runtime.DelayAsync(Meeting.Interval, stop))
        {
            Meeting.Refresh();
            if (!Meeting.Read(roster => Admission.MayHaveMajority(own, roster))) continue;
            _logger.RecoveryIgnored(own.Name);
            return own.Cluster;
        }

        Introduction[] survivors = [own, .. Meeting.Read(roster => roster.Others).Where(other => other.Cluster == own.Cluster)];
        if (survivors.MaxBy(survivor => survivor.Last) is { } best && best.Last > own.Last)
            throw new NodeStartException($"'{best.Name}' has later writes; set RecoverFrom to '{ClusterReport.RecoveryKeyOf(best)}'");
        ulong cluster = _directory.Recover(own, stored);
        _logger.ClusterRecovered(own.Name);
        return cluster;
    }

    /// <summary>A member that has got its credentials in a deployment must still accept those that wait for their turn.</summary>
    private void RefusePlainIfAllCan(ClusterNode node)
    {
        if (!_streams.AllowsPlain || !_options.HasCredentials || _options.AllowUnauthenticated) return;
        // Until this member has caught up, its table can be from a time when it was alone.
        if (node.Published is not { IsCompletedSuccessfully: true, Result: true }) return;
        if (!node.Members.All(member => member.Id == node.Status.Member || Meeting.IsEncrypted(member.PeerUrls[0]))) return;
        _streams.RefusePlain();
        try
        {
            MemberDirectory.SetAuthenticated(_options.DataDirectory, true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            node.Observer.TaskFailed("store that all members are authenticated", exception);
        }
    }

    private void Publish(Introduction own, AdmissionStep? step)
    {
        bool isExposed = !_setup.MayBeOpen && (_streams.AllowsPlain || !_options.HasCredentials);
        if (own.Fault is null) _workedAt = _runtime.Clock.Now;
        bool isLongOutage = _runtime.Clock.Now >= _workedAt + LongOutage;
        Report = Meeting.Read(roster => new ClusterReport(own, roster, step, _options.HasCredentials, isExposed, isLongOutage));
        _log.Write(Report);
    }
}
