using Tenure.Node;
using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Node.Members;
using Tenure.Node.Recovery;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Raft.Rosters;

namespace Tenure.Simulator.Deployments;

/// <summary>
/// A stand-in for the driver of an embedded replica, from its start until it ends or starts over. It polls the others, and
/// does what the production rules decide.
/// </summary>
internal sealed class Replica
{
    public const string ClusterName = "simulated";

    public static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(2);

    public static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(10);

    private readonly Site _site;
    private readonly Roster _roster = new();
    private readonly Dictionary<string, TimeSpan> _polledSince = [];
    private readonly Dictionary<NodeId, string> _seenAt = [];
    private readonly Queue<Action> _deferred = new();
    private readonly MonotonicTime _listensSince;
    private Introduction _self;
    private string[] _addresses = [];
    private MonotonicTime _leavesSince;
    private TimeSpan _changedAt;
    private bool _isOver;

    public Replica(Site site, Machine machine, IReadOnlyDictionary<string, string> list, string address)
    {
        (_site, Machine) = (site, machine);
        (_listensSince, _changedAt, StartedAt) = (site.Clock, site.Now, site.Now);
        _self = new Introduction(ClusterName, machine.Name, address, machine.Identity?.Member ?? new NodeId(site.Random.Next()), list);
    }

    public Machine Machine { get; }

    public NodeId Id => _self.Id;

    public string Address => _self.Address;

    public IReadOnlyDictionary<string, string> List => _self.Peers;

    public Presence Presence => _self.Presence;

    public TimeSpan StartedAt { get; }

    /// <summary>Null until it has a log.</summary>
    public MemberLoop? Member { get; private set; }

    public bool IsPaused { get; private set; }

    public bool IsStopping => Presence != Presence.Running;

    private TimeSpan Interval => Member is null ? Roster.PollInterval / 3 : Roster.PollInterval;

    private Introduction Own => Member is { } member ? _self.With(member.Core.ToStatus(member.Cluster, 0), member.Core.Members) : _self;

    public void Start()
    {
        if (Machine.Identity is { } identity) Open(identity);
        _site.Count("start", this);
        Tick();
    }

    /// <summary>Does something in this process: at once, after its pause, or never if it has ended.</summary>
    public void Run(Action action)
    {
        if (_isOver) return;
        if (IsPaused) _deferred.Enqueue(action);
        else action();
    }

    public void After(TimeSpan delay, Action action) => _site.Scheduler.After(delay, () => Run(action));

    public bool HasRunFor(TimeSpan duration) => !IsPaused && _site.Now >= _changedAt + duration;

    public bool IsPausedFor(TimeSpan duration) => IsPaused && _site.Now >= _changedAt + duration;

    public bool HasPolled(string address, TimeSpan duration) =>
        _polledSince.TryGetValue(address, out TimeSpan since) && _site.Now >= since + duration;

    public void Pause() => (IsPaused, _changedAt) = (true, _site.Now);

    public void Resume()
    {
        if (_isOver) return;
        (IsPaused, _changedAt) = (false, _site.Now);
        while (_deferred.TryDequeue(out Action? action)) Run(action);
    }

    public void End()
    {
        _isOver = true;
        Member?.End();
    }

    /// <summary>Begins a graceful stop.</summary>
    /// <param name="drained">Called when its runs have finished.</param>
    public void Stop(TimeSpan drainTime, Action? drained = null)
    {
        _site.Scheduler.After(ShutdownTimeout, () =>
        {
            if (!_isOver) Machine.Kill();
        });
        _self = _self with { Presence = Presence.Draining };
        After(drainTime, () =>
        {
            drained?.Invoke();
            _self = _self with { Presence = Presence.Leaving };
            _leavesSince = _site.Clock;
            Leave();
        });
    }

    /// <summary>The address at which the roster last saw an id.</summary>
    public string? AddressOf(NodeId id) => _seenAt.GetValueOrDefault(id);

    public void StartOver(string cause)
    {
        _site.Count(cause, this);
        _site.Clusters.StartsOver(this, Own.HasData());
        Machine.StartOver();
    }

    public override string ToString() =>
        $"{Machine.Name} {Id} at {Address} with [{string.Join(' ', List.Select(peer => $"{peer.Key}={peer.Value}"))}]{Member}";

    private void Tick()
    {
        After(Interval, Tick);
        Introduction own = Own;
        _addresses = _roster.Addresses(own, _site.Clock);
        foreach (string address in _addresses)
            if (_polledSince.TryAdd(address, _site.Now)) Poll(address);

        if (Member is null) Decide();
        else if (Admission.MustStartOver(own, _roster)) StartOver(own.HasData() ? "start over when removed" : "start over without data");
        else Member.Post(new RosterReported(own, _roster.PeersOf(own)));
    }

    private void Poll(string address)
    {
        if (!_addresses.Contains(address))
        {
            _polledSince.Remove(address);
            return;
        }

        MonotonicTime requestedAt = _site.Clock;
        Introduction own = Own;
        bool isDone = false;
        After(PollTimeout, () => Finish(null));
        if (_site.MachineAt(address) is not { } target) return;
        _site.Send(Machine, target, () =>
        {
            if (target.Replica is { } peer && peer.Address == address) peer.Run(() => Respond(peer.Called(own)));
            else Respond(null);
        });

        void Respond(Introduction? response) => _site.Send(target, Machine, () => Run(() => Finish(response)));

        void Finish(Introduction? response)
        {
            if (isDone) return;
            isDone = true;
            if (response is null) _roster.Failed(address, "no response", requestedAt);
            else _roster.Responded(address, response, requestedAt, _site.Clock);
            if (response is not null) _seenAt[response.Id] = address;
            After(Interval, () => Poll(address));
            Decide();
        }
    }

    private Introduction Called(Introduction caller)
    {
        _roster.Called(caller, _site.Clock);
        return Member is null ? _roster.WithSeen(Own) : Own.InResponseTo(caller, Member.Core.Members);
    }

    private void Decide()
    {
        if (Member is not null || IsStopping) return;
        switch (Admission.Decide(_self, _roster, _listensSince, _site.Clock))
        {
            case Join join:
                Machine.BeginLog(new LogIdentity(join.Cluster, Id));
                Open(Machine.Identity!.Value);
                _site.Clusters.Joined(this);
                break;
            case Found found:
                Member[] members = [.. found.Members.Select(member => new Member(member.Id, member.Name, [member.Address], []))];
                NewCluster.Found(Machine.Disk, ClusterName, Id, members);
                Machine.BeginLog(WriteAheadLog.IdentityIn(Machine.Disk)!.Value);
                Open(Machine.Identity!.Value);
                _site.Clusters.Founded(this);
                break;
        }
    }

    private void Open(LogIdentity identity)
    {
        Member = new MemberLoop(_site, this, identity);
        After(TimeSpan.Zero, Member.Publish);
        // An application campaigns as soon as it can.
        After(TimeSpan.Zero, () => _site.Writes.Write(this));
    }

    private void Leave()
    {
        if (Member is not null && Departure.MustStay(Own, _roster, _leavesSince, _site.Clock)) After(Roster.PollInterval / 2, Leave);
        else if (Member is { Core.Role: Role.Leader }) Member.Request(new ClientTransfer(Target: null), () => After(TimeSpan.Zero, Exit));
        else Exit();
    }

    private void Exit()
    {
        _site.Count("graceful stop", Machine.Name);
        Machine.Kill();
    }
}
