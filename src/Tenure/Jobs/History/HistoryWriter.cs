using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Adds the runs of one candidate to the history, in the background, so that no run waits for that.</summary>
internal sealed class HistoryWriter
{
    /// <summary>A further run is logged, and left to a later write, which finds it in the job's record.</summary>
    private const int MaxWaiting = 100;

    private const int MaxExceptions = 4;
    private const string Separator = " ---> ";

    private readonly LeaderElection _election;
    private readonly ScheduleOptions _options;
    private Task _written = Task.CompletedTask;
    private int _waiting;

    private HistoryWriter(LeaderElection election, ScheduleOptions options)
    {
        _election = election;
        _options = options;
    }

    /// <summary>The job's record as the leader last saw it.</summary>
    public ScheduleState? Record { get; set; }

    /// <summary>How long the writes may delay a resignation. An output is needed most when the backend is overloaded.</summary>
    private TimeSpan FlushTime => TimeSpan.FromSeconds(_options.KeepOutput ? 10 : 3);

    /// <summary>Returns null if the job's record is all the history that the options need.</summary>
    public static HistoryWriter? For(LeaderElection election, ScheduleOptions options) =>
        IsLong(options) || KeepsMessages(options) ? new HistoryWriter(election, options) : null;

    /// <summary>Returns null if the job keeps no output.</summary>
    /// <param name="started">The job's record with the run's start.</param>
    public OutputWriter? StartOutput(ScheduleState started) => _options.KeepOutput ? new OutputWriter(_election, started) : null;

    /// <param name="ended">The run with its result.</param>
    /// <param name="thrown">What the work threw.</param>
    /// <param name="output">What <see cref="StartOutput"/> has returned.</param>
    public void Add(RunState ended, Exception? thrown, OutputWriter? output)
    {
        bool hasMessage = KeepsMessages(_options) && ended.Status == RunStatus.Failed
            && thrown is not (null or RunFailedException);
        if (hasMessage) output ??= new OutputWriter(_election, Record!);
        output?.Dispose();
        bool hasEntry = hasMessage || IsLong(_options);
        if (!hasEntry && output is null) return;
        if (Volatile.Read(ref _waiting) == MaxWaiting)
        {
            Log(ended, $"{MaxWaiting} earlier runs still wait for the backend");
            return;
        }

        Interlocked.Increment(ref _waiting);
        IEnumerable<RunState> known = IsLong(_options) ? Record?.Runs ?? [] : [];
        RunState[] earlier = [.. known.SkipWhile(run => !run.IsSameRun(ended)).Skip(1)];
        _written = WriteAfterAsync(_written);

        async Task WriteAfterAsync(Task before)
        {
            await before;
            if (output is not null) await output.TryStoreAsync(ended, thrown);
            if (hasEntry) await WriteAsync(ended, hasMessage ? thrown : null, earlier);
            Interlocked.Decrement(ref _waiting);
        }
    }

    /// <summary>Call it before the resignation, because the candidate may be disposed of then.</summary>
    public async Task FlushAsync() => await _written.WaitAsync(FlushTime, _election.Runtime.Time).SuppressThrowing();

    private static bool KeepsMessages(ScheduleOptions options) => options.KeepErrorMessages || options.KeepOutput;

    private static bool IsLong(ScheduleOptions options) => options.HistoryLength > ScheduleState.MaxRuns;

    /// <summary>Each exception gets a share of the limit, because often only the innermost one names the cause.</summary>
    private static string MessageOf(Exception failure)
    {
        List<string> messages = [];
        for (Exception? inner = failure; inner is not null; inner = inner.InnerException)
        {
            if (messages.Count == MaxExceptions) messages.RemoveAt(MaxExceptions - 1);
            string message = inner == failure ? inner.Message : $"{inner.GetType().DisplayName()}: {inner.Message}";
            messages.Add(OneLine.Of(message[..Math.Min(message.Length, HistoryFormat.MaxMessageSize)].Replace('\t', ' ')));
        }

        int share = HistoryFormat.MaxMessageSize / messages.Count;
        return string.Concat(messages.Select((text, i) => HistoryFormat.Shorten(i == 0 ? text : Separator + text, share)));
    }

    private async Task WriteAsync(RunState ended, Exception? failure, RunState[] earlier)
    {
        using Activity untraced = Untraced.Start();
        using TimeoutScope timeout = _election.Runtime.StartTimeout(_election.Options.LeaseDuration, default);
        try
        {
            HistoryEntry entry = new(ended, failure is null ? null : MessageOf(failure));
            await new JobHistory(_election).AddAsync(entry, earlier, _options.HistoryLength, timeout.Token)
                .WaitAsync(timeout.Token);
        }
        catch (Exception exception)
        {
            Log(ended, exception is OperationCanceledException ? "the backend did not respond in time" : exception.Message);
        }
    }

    private void Log(RunState run, string reason) =>
        _election.Context.Log.HistoryNotWritten(_election.Name, RunText.Instant(run.Tick), reason);
}
