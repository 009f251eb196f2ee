using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Makes the requests for a job's record during a run. They end when this is disposed of.</summary>
/// <param name="election">The job's candidate.</param>
/// <param name="record">The job's record.</param>
/// <param name="started">The record with the run's start.</param>
internal sealed class RunWatch(LeaderElection election, ScheduleDocument record, Versioned<ScheduleState?> started)
    : IDisposable
{
    /// <summary>A run that ends sooner causes no request.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    // Never disposed of, because the run does not wait for the requests.
    private readonly CancellationTokenSource _ended = new();
    private readonly RunState _run = started.State!.Last!;
    private volatile Versioned<ScheduleState?> _seen = started;

    /// <summary>The newest known record in which the run is running.</summary>
    public Versioned<ScheduleState?> Seen => _seen;

    /// <param name="changed">Gets each new state in which the run is running.</param>
    /// <param name="cancel">Is called when an operator has cancelled the run.</param>
    public void Watch(Action<ScheduleState> changed, Action cancel) => _ = SendLaterAsync(async cancellationToken =>
    {
        for (string? version = _seen.Version; !_seen.State!.Last!.IsCancelled;)
        {
            await record.WaitForChangeAsync(version, cancellationToken);
            Versioned<ScheduleState?> read = await record.ReadAsync(cancellationToken);
            version = read.Version;
            if (RunIn(read.State) is null) continue;
            _seen = read;
            changed(read.State!);
        }

        cancel();
    });

    /// <summary>
    /// Stores that a planned stop has begun, because the platform may kill the process before the run ends.
    /// </summary>
    public void MarkStopped() => _ = SendLaterAsync(token => ChangeAsync(run => run with { IsStopped = true }, token));

    /// <summary>Keeps <see cref="RunState.AliveAt"/> current. It reads the clock often, because that can be set.</summary>
    public void SendHeartbeats(TimeProvider clock) => _ = SendLaterAsync(async cancellationToken =>
    {
        for (long sent = _run.Started; ; await election.Runtime.DelayAsync(Delay, cancellationToken))
        {
            long now = Timetable.Now(clock);
            if (Math.Abs(now - sent) < RunState.HeartbeatInterval) continue;
            await ChangeAsync(run => run with { AliveAt = now }, cancellationToken);
            sent = now;
        }
    });

    public void Dispose() => _ended.Cancel();

    private RunState? RunIn(ScheduleState? state) =>
        state?.Last is { Status: RunStatus.Running } last && last.IsSameRun(_run) ? last : null;

    private Task ChangeAsync(Func<RunState, RunState> change, CancellationToken cancellationToken) => record.UpdateAsync(
        seen => RunIn(seen.State) is { } run && change(run) is var changed && changed != run ? seen.State!.WithLast(changed) : null,
        cancellationToken);

    private async Task SendLaterAsync(Func<CancellationToken, Task> send)
    {
        TimeSpan delay = Delay;
        while (await election.Runtime.TryDelayAsync(delay, _ended.Token))
        {
            using Activity untraced = Untraced.Start();
            try
            {
                await send(_ended.Token);
                return;
            }
            catch (Exception exception) when (exception is LeaderElectionException || _ended.IsCancellationRequested)
            {
                // The lease reports an outage, and the write of the result reports any other error.
                delay = (delay * 2).AtMost(election.Options.LeaseDuration);
            }
        }
    }
}
