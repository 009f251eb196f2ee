using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Etcd;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Clients;

/// <summary>
/// One life of a candidate's process. It uses the library as a user's program would. It campaigns. While it leads, it
/// reads, changes and writes a fenced file. Then it resigns or loses, and campaigns again.
/// </summary>
internal sealed class CandidateProcess
{
    public const string Election = "e";

    private const string File = "result";

    /// <summary>The library writes its log in the background. Only the log shows that a key was left to expire.</summary>
    private static readonly TimeSpan TimeForTheLog = TimeSpan.FromMilliseconds(500);

    private readonly SimulatedWorld _world;
    private readonly string _name;
    private readonly ProcessClock _clock;
    private readonly RandomStream _random;
    private readonly RandomStream _stalling;
    private readonly SimulatedFenceFiles _files;
    private readonly Action _die;
    private readonly ProcessTasks _tasks;
    private readonly SimulatedTime _time;
    private readonly CandidateRuntime _runtime;
    private readonly SimulatedChannel[] _channels;
    private readonly CandidateLog _log = new();
    private readonly LeaderElection _election;
    private readonly FencedDirectory _directory;
    /// <summary>
    /// How long after the deadline a running process may need to learn of its loss. If only the wall clock has moved,
    /// the library notices this at its next renewal.
    /// </summary>
    private readonly TimeSpan _timeToNotify;

    private Leadership? _leadership;
    private bool _isStopped;

    /// <summary>How many times the process was stopped or continued, or its clock was changed.</summary>
    private long _disturbances;
    private TimeSpan _claimedUntil;
    private bool _isWorking;
    private bool _rests;

    public CandidateProcess(
        SimulatedWorld world,
        ClientTransport transport,
        string name,
        ProcessClock clock,
        RandomStream random,
        SimulatedFenceFiles files,
        Action die)
    {
        (_world, _name, _clock, _random, _files, _die) = (world, name, clock, random, files, die);
        _stalling = RandomStream.Of(world.Seed, $"stalls of {name} from {world.Scheduler.Now}");
        _tasks = new ProcessTasks(world.Scheduler, random) { TurnEnded = Observe };
        _time = new SimulatedTime(world.Scheduler, clock, _tasks);
        _runtime = new CandidateRuntime(_time, _tasks, new Random((int)random.Next()));

        _channels = [.. world.Machines.Select(member => new SimulatedChannel(transport, member))];
        EtcdClient client = new(_channels, TimeSpan.FromMilliseconds(500), _runtime, NullLogger.Instance);
        LeaderElectionOptions options = new()
        {
            CandidateId = name,
            LeaseDuration = TimeSpan.FromSeconds(2 + random.Below(4)),
            DrainTimeout = TimeSpan.FromSeconds(2),
            RetryDelay = TimeSpan.FromMilliseconds(300),
            Preference = DrawPreference(),
        };
        _timeToNotify = (options.LeaseDuration / 3) + TimeSpan.FromMilliseconds(250);
        _election = new EtcdCluster(client, _runtime, _log).CreateElection(Election, options);
        _directory = FencedDirectory.On(
            files.For(this, Stall), SimulatedFenceFiles.Directory, new FencedDirectoryOptions(), _runtime, _ => Perish());
        _tasks.Start(RunAsync);
    }

    /// <summary>In some runs all candidates have a preference, which is different for each life of a process.</summary>
    private Preference DrawPreference()
    {
        if (!RandomStream.Of(_world.Seed, "preferences").Chance(300)) return Preference.None;
        return RandomStream.Of(_world.Seed, $"preference of {_name} from {_world.Scheduler.Now}").Chance(400)
            ? Preference.Preferred
            : Preference.Standby;
    }

    public void Stop()
    {
        _isStopped = true;
        _disturbances++;
        _tasks.Stop();
    }

    public void Continue()
    {
        _isStopped = false;
        _disturbances++;
        _tasks.Continue();
    }

    public void Rearm()
    {
        _disturbances++;
        _time.Rearm();
        Observe();
    }

    public void Rest() => _rests = true;

    public void End()
    {
        _disturbances++;
        _tasks.End();
        _files.Died(this);
        foreach (SimulatedChannel channel in _channels) channel.Dispose();
        _isWorking = false;
        Observe();
    }

    /// <summary>
    /// Sometimes stops the process while it uses its files, which is the worst moment. Its last read may be old when it
    /// continues.
    /// </summary>
    private void Stall()
    {
        if (_rests || !_stalling.Chance(10)) return;
        Stop();
        _world.Scheduler.After(_stalling.Between(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(5)), Continue);
    }

    /// <summary>Sometimes kills the process in the middle of a change of the fenced file.</summary>
    private void Perish()
    {
        if (_rests || !_stalling.Chance(8)) return;
        _die();
        throw new IOException("The process was killed.");
    }

    private async Task RunAsync()
    {
        try
        {
            while (!_rests)
            {
                await using (Leadership leadership = await _election.CampaignAsync()) await LeadAsync(leadership);
                await Task.Delay(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(1)), _time);
            }
        }
        catch (Exception exception)
        {
            _world.Observations.Report(new Violation("invariant", $"candidate {_name}: {exception.GetType().Name}: {exception.Message}"));
        }
    }

    private async Task LeadAsync(Leadership leadership)
    {
        string token = $"{_name} with {leadership.Token.Number}";
        _world.Observations.Publish(new LeadershipBegan(Election, _name, $"{token} at {_world.Scheduler.Now}", leadership.Token.Number));
        (_leadership, _isWorking) = (leadership, true);
        await using CancellationTokenRegistration lost = leadership.Lost.Register(StopWork);
        try
        {
            await WorkAsync(leadership, token, changes: _random.Below(12));
        }
        catch (FenceRefusedException)
        {
            _world.Observations.Publish(new FencedWriteRefused(File, leadership.Token.Number, _name));
        }
        catch (FenceException) when (leadership.Remaining == TimeSpan.Zero)
        {
            // A stopped process holds the lock, and this leadership has ended before the lock was released.
        }

        // Half of the processes are still working when they resign, and are signalled to stop.
        if (_random.Chance(500)) _isWorking = false;
        long failures = _log.Failures;
        await leadership.ResignAsync();
        await Task.Delay(TimeForTheLog, _time);
        if (failures == _log.Failures) _world.Observations.Publish(new ContestLeft(Election, _name, leadership.Token.Number));
    }

    /// <summary>Signals the work to stop. The callback returns when the work has stopped, at once or after a while.</summary>
    private void StopWork()
    {
        _isWorking &= _random.Chance(500);
        if (!_isWorking) return;
        TimeSpan stopping = _random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(400));
        _runtime.Block(stopping, () => _isWorking = false);
    }

    private async Task WorkAsync(Leadership leadership, string name, int changes)
    {
        _world.Observations.Publish(new FencedTokenShown(File, leadership.Token.Number));
        await _directory.RaiseAsync(leadership.Token);
        for (int change = 0; change < changes && !leadership.Lost.IsCancellationRequested && leadership.Remaining > TimeSpan.Zero; change++)
        {
            string basis = FencedContent.Read(await ReadAsync())?.Text ?? "";
            await Task.Delay(_random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(600)), _time);
            FencedContent next = new(leadership.Token.Number, _name, $"{name}, change {change}", basis);
            await _directory.WriteAsync(File, next.ToBytes(), leadership.Token);
        }
    }

    private async Task<byte[]> ReadAsync()
    {
        try
        {
            return await _directory.ReadAsync(File);
        }
        catch (FileNotFoundException)
        {
            return [];
        }
    }

    /// <summary>
    /// A process that works considers itself leader, until the last deadline that it got, by its own clock. Work that
    /// was not signalled to stop continues, whatever the library says later.
    /// </summary>
    private void Observe()
    {
        if (_leadership is null) return;
        TimeSpan left = _leadership.Left;
        TimeSpan until = !_isWorking ? _world.Scheduler.Now
            : left > TimeSpan.Zero ? _clock.WhenItReads(_clock.Read(_world.Scheduler.Now) + left)
            : _claimedUntil;
        if (until == _claimedUntil) return;
        _claimedUntil = until;
        _world.Observations.Publish(new LeadershipClaimed(Election, _name, until));
        if (_isWorking) ExpectLoss(_leadership, until);
        else _leadership = null;
    }

    /// <summary>
    /// Checks that a leader learns soon that its deadline has passed, if its process runs and nothing was renewed.
    /// </summary>
    private void ExpectLoss(Leadership leadership, TimeSpan deadline)
    {
        long before = _disturbances;
        _world.Scheduler.At(deadline + _timeToNotify, () =>
        {
            bool wasInterrupted = _isStopped || before != _disturbances || deadline != _claimedUntil || leadership != _leadership;
            if (!wasInterrupted && !leadership.Lost.IsCancellationRequested)
                _world.Observations.Report(
                    new Violation(
                        "loss-signal",
                        $"{_name} was not notified that its leadership is over, {_timeToNotify.TotalMilliseconds:0} ms after its end"));
        });
    }
}
