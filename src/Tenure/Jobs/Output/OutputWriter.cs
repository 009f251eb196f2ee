using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Stores the output of one run in the background: now and then while it changes, and at the run's end.</summary>
internal sealed class OutputWriter : IDisposable
{
    /// <summary>A large record is written less often, because etcd keeps each version until its next compaction.</summary>
    private const double MaxBytesPerSecond = 16_000;

    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    // Never disposed of, because the run does not wait for the requests.
    private readonly CancellationTokenSource _ended = new();
    private readonly LeaderElection _election;
    private readonly ScheduleState _job;
    private readonly OutputDocument _record;
    private bool _hasWarned;

    /// <param name="election">The job's candidate.</param>
    /// <param name="started">The job's record with the run's start.</param>
    public OutputWriter(LeaderElection election, ScheduleState started)
    {
        _election = election;
        _job = started;
        _record = new OutputDocument(election);
        Buffer = new OutputBuffer(election.Runtime.Time);
        _ = StoreChangesAsync();
    }

    public OutputBuffer Buffer { get; }

    private TimeSpan Interval => TimeSpan.FromSeconds(_record.WrittenSize / MaxBytesPerSecond).AtLeast(MinInterval);

    /// <summary>Returns false after a failure, which it logs once for each run. It never throws.</summary>
    /// <inheritdoc cref="OutputBuffer.ToEntry"/>
    public async Task<bool> TryStoreAsync(RunState run, Exception? thrown)
    {
        // The text of an exception is the application's code, and takes time to produce.
        await _election.Runtime.SwitchToThreadPool();
        using Activity untraced = Untraced.Start();
        using TimeoutScope timeout = _election.Runtime.StartTimeout(_election.Options.LeaseDuration, default);
        try
        {
            OutputEntry entry = Buffer.ToEntry(run, thrown);
            await _record.UpdateAsync(seen => seen.State.With(entry, _job), timeout.Token).WaitAsync(timeout.Token);
            return true;
        }
        catch (Exception exception)
        {
            bool isSuperseded = run.Status == RunStatus.Running && _ended.IsCancellationRequested;
            if (isSuperseded || Interlocked.Exchange(ref _hasWarned, true)) return false;
            string reason = exception is OperationCanceledException ? "the backend did not respond in time" : exception.Message;
            _election.Context.Log.OutputNotStored(_election.Name, RunText.Instant(run.Tick), reason);
            return false;
        }
    }

    /// <summary>Ends the periodic writes.</summary>
    public void Dispose() => _ended.Cancel();

    private async Task StoreChangesAsync()
    {
        long? stored = null;
        while (await _election.Runtime.TryDelayAsync(Interval, _ended.Token))
        {
            long version = Buffer.Version;
            if (version != stored && await TryStoreAsync(_job.Last!, thrown: null)) stored = version;
        }
    }
}
