using Tenure.Node;
using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Disk;
using Tenure.Simulator.Network;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Hosts;

/// <summary>
/// A machine with one member. Its process may be stopped, killed and started again, while its disk and its clock
/// continue.
/// </summary>
internal sealed class NodeMachine
{
    /// <summary>Just within the limit that lease holders allow.</summary>
    private const int WorstDriftPpm = 9_900;

    private static readonly TimeSpan MinRestartPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxRestartPause = TimeSpan.FromSeconds(1);

    /// <summary>An append and a sync. If a segment is full, the beginning of a new one belongs to it, too.</summary>
    private const int MaxOperationsOfAFrame = 8;

    private NodeProcess? _process;
    private bool _joins;

    public NodeMachine(SimulatedWorld world, int number, NodeSettings settings)
    {
        (World, Number, Settings) = (world, number, settings);
        Id = new NodeId((ulong)number + 1);
        IsSpare = number >= settings.Members.Count;
        Random = RandomStream.Of(world.Seed, $"member {Id}");
        Disk = new SimulatedDisk(new SeededChoices(Random.Next()));
        Clock = new ProcessClock(new MonotonicTime(Random.Between(TimeSpan.Zero, TimeSpan.FromDays(1)).Ticks));
        if (Random.Chance(500)) Clock.BeginDrift(Random.Chance(500) ? WorstDriftPpm : -WorstDriftPpm, TimeSpan.Zero);
    }

    public SimulatedWorld World { get; }

    /// <summary>The machine's number in the network.</summary>
    public int Number { get; }

    public NodeId Id { get; }

    public NodeSettings Settings { get; }

    public RandomStream Random { get; }

    public ProcessClock Clock { get; }

    public SimulatedDisk Disk { get; private set; }

    public DiskGate LogGate { get; } = new();

    public DiskGate SnapshotGate { get; } = new();

    /// <summary>Whether the disk was ever replaced by an older copy.</summary>
    public bool WasPutBack { get; private set; }

    /// <summary>The running process, or null.</summary>
    public NodeProcess? Process => _process;

    /// <summary>Whether the member has found its disk damaged. In that case a restart does not help.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Whether a fault has destroyed confirmed data on the disk. In that case the member need not run again.</summary>
    public bool IsDiskDamaged { get; private set; }

    /// <summary>How many times slower than usual the disk is.</summary>
    public int DiskSlowness { get; set; } = 1;

    public WorkTimes Work { get; set; } = WorkTimes.None;

    /// <summary>The witness of the present process, or of the last one.</summary>
    public NodeWitness? Witness { get; set; }

    /// <summary>Whether the machine is a spare one that has never been a member.</summary>
    public bool IsSpare { get; private set; }

    /// <summary>Whether the cluster has removed the member permanently.</summary>
    public bool IsRemoved { get; private set; }

    public bool IsRunning => _process is not null;

    public TimeSpan SyncTime() => Random.Between(Settings.MinSync, Settings.MaxSync) * DiskSlowness;

    public TimeSpan TurnTime() => Random.Between(Settings.MinTurn, Settings.MaxTurn);

    public void Start()
    {
        if (_process is not null || IsRefused || IsSpare || IsRemoved) return;
        try
        {
            var identity = new LogIdentity(Settings.ClusterId, Id);
            uint salt = (uint)RandomStream.Of(World.Seed, $"salt {Id}").Next();
            _process = new NodeProcess(
                this,
                NodeStorage.Open(Disk, identity, Settings.FirstSnapshot(_joins), salt, Settings.SegmentBytes, Settings.ReplayedAbove));
            World.PeersOpen(this);
        }
        catch (NodeStartException exception)
        {
            IsRefused = true;
            World.Observations.Publish(new StartRefused(Id, exception.Message));
        }
        catch (IOException)
        {
            Disk.Kill();
            RestartLater();
        }
        catch (Exception exception)
        {
            World.Observations.Report(
                new Violation("invariant", $"member {Id} cannot start: {exception.GetType().Name}: {exception.Message}"));
        }
    }

    /// <summary>Starts the member after it was added to a cluster.</summary>
    public void Join()
    {
        if (!IsSpare) return;
        (IsSpare, _joins) = (false, true);
        Start();
    }

    public void LosesWhatItsDiskHad() => IsDiskDamaged = true;

    /// <summary>Replaces the disk by an older copy. The member must not run.</summary>
    public void PutBack(SimulatedDisk copy)
    {
        (Disk, WasPutBack) = (copy, true);
        World.Observations.Publish(new DiskPutBack(Id));
    }

    /// <summary>The member has learned that it was removed, and stops permanently.</summary>
    public void LearnsOfRemoval()
    {
        if (_process is null or { IsStopped: true }) return;
        IsRemoved = true;
        Disk.Kill();
        Stopped(StopCause.Removed);
    }

    /// <summary>Kills the process with SIGKILL. The kernel keeps everything that the process had written.</summary>
    public void Kill()
    {
        if (_process is null) return;
        Interrupt(_process);
        Disk.Kill();
        Stopped(StopCause.Killed);
    }

    /// <summary>The machine loses power, whether the process runs or not. Unsynced data is lost.</summary>
    public void LosePower()
    {
        if (_process is not null) Interrupt(_process);
        Disk.Crash(new SeededChoices(Random.Next()));
        if (_process is not null) Stopped(StopCause.PowerLost);
    }

    /// <summary>The member stops because its disk has failed, and is started again.</summary>
    public void DiskFailed(NodeProcess process)
    {
        if (process != _process) return;
        Disk.Kill();
        Stopped(StopCause.DiskFailed);
        RestartLater();
    }

    public void Pause()
    {
        if (_process is null or { IsStopped: true }) return;
        _process.Stop();
        World.Observations.Publish(new NodePaused(Id));
    }

    public void Resume()
    {
        if (_process is not { IsStopped: true }) return;
        World.Observations.Publish(new NodeResumed(Id));
        _process.Continue();
    }

    /// <param name="isProtocol">Whether the frame belongs to the protocol. The protocol tolerates every network fault.
    /// Other frames must not arrive twice, and over a real connection they cannot.</param>
    public void Send(NodeId to, byte[] frame, bool isProtocol, bool isUrgent)
    {
        // A member has no connection to itself.
        if (to != Id) World.Peers.Send(new Route(Number, World.MachineOf(to).Number, isUrgent), frame, isProtocol);
    }

    public void Arrived(NodeId from, byte[] bytes)
    {
        if (_process is null) return;
        PeerFrame frame = PeerFrameCodec.TryRead(bytes.AsMemory(PeerFrameCodec.LengthSize))
            ?? throw new InvalidDataException("A frame of a member is not valid.");
        World.Observations.Publish(new FrameArrived(Id, from, frame));
        _process.Post(new FrameReceived(from, frame));
    }

    /// <summary>A connection to the peer has closed, and its port refuses new ones.</summary>
    public void PeerRefused(NodeId peer)
    {
        if (_process is { IsStopped: false }) _process.Post(new PeerDied(peer));
    }

    /// <summary>Executes a random part of the frame that is being written.</summary>
    private void Interrupt(NodeProcess process)
    {
        if (!process.IsWriting) return;
        int operations = Random.Below(MaxOperationsOfAFrame);
        Func<DiskOperation, DiskFault>? usual = Disk.Fault;
        Disk.Fault = operation => !operation.Changes || operations-- > 0 ? DiskFault.None : throw new IOException("The process has ended.");
        try
        {
            process.WriteUnderWay();
        }
        catch (IOException)
        {
            // The write has ended at this point.
        }

        Disk.Fault = usual;
    }

    private void RestartLater() => World.Scheduler.After(Random.Between(MinRestartPause, MaxRestartPause), Start);

    private void Stopped(StopCause cause)
    {
        NodeProcess ended = _process!;
        _process = null;
        ended.End();
        World.Observations.Publish(new NodeStopped(Id, cause));
        World.PeersClose(this);
    }
}
