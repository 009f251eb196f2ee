using System.Runtime.CompilerServices;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Hosts;
using Tenure.Takeover;

namespace Tenure.Simulator.Clients;

/// <summary>
/// The clock, scheduler and random numbers of the library on a simulated machine. In production, callbacks of a
/// cancelled token may block their own thread. Here there is only one thread. So a callback says how long it would
/// block, and the cancellation takes that long.
/// </summary>
internal sealed class CandidateRuntime(SimulatedTime time, ProcessTasks tasks, Random random) : ElectionRuntime(time, tasks, random)
{
    private Func<Task> _rest = Nothing;

    /// <summary>Null if the process has no fast takeover.</summary>
    public IBeaconNetwork? Sockets { get; init; }

    /// <summary>Whether a line is written within its call, so that a kill leaves none waiting.</summary>
    public bool LogsAtOnce { get; init; }

    public Action<Guid>? GuidDrawn { get; set; }

    public override IBeaconNetwork Beacons => Sockets ?? throw new InvalidOperationException("This process has no simulated sockets.");

    public override PeerWatches Peers => field ??= new(this);

    /// <summary>A callback calls this method if it would block for a time and then continue.</summary>
    public void Block(TimeSpan time, Action rest) => _rest = async () =>
    {
        await Task.Delay(time, Time);
        rest();
    };

    public override Guid NewGuid()
    {
        Guid drawn = base.NewGuid();
        GuidDrawn?.Invoke(drawn);
        return drawn;
    }

    public override Task<T> RunBlocking<T>(Func<T> work) => Run(work);

    public override void StartWork(Func<Task> work) => _ = Run(work);

    public override ConfiguredTaskAwaitable SwitchToThreadPool() => Task.CompletedTask.ConfigureAwait(continueOnCapturedContext: true);

    public override Task CancelWorkAsync(CancellationTokenSource source) => CancelAsync(source);

    public override void RunLog(Action work)
    {
        if (LogsAtOnce) work();
        else _ = Run(work);
    }

    public override async Task CancelAsync(CancellationTokenSource source)
    {
        // Do this in one step. Otherwise another cancellation would wait for the work of this one's callbacks.
        Func<Task> rest = await Run(() =>
        {
            _rest = Nothing;
            source.Cancel();
            return _rest;
        });
        await rest();
    }

    private static Task Nothing() => Task.CompletedTask;
}
