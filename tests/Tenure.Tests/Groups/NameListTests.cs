using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Tenure.Groups;
using Tenure.InMemory;

namespace Tenure.Tests.Groups;

/// <summary>A list of names on a fake clock, with sources that misbehave.</summary>
public sealed class NameListTests : IDisposable
{
    private static readonly string[] Tenants = ["acme", "globex", "initech"];

    private readonly CountingClock _clock = new();
    private readonly LineLog _log = new();
    private readonly CancellationTokenSource _over = new();
    private readonly TaskCompletionSource<IEnumerable<string>> _never = new();
    private readonly LeaderElection _election;
    private readonly NameList _list;
    private volatile Func<CancellationToken, Task<IEnumerable<string>>> _source = Returning(Tenants);
    private int _changes;

    public NameListTests()
    {
        LeaderElectionOptions options = new();
        InMemoryElectionBackend backend = new(new InMemoryElections().Of("lists"), options);
        _election = new(new ElectionContext("lists", options, ElectionRuntime.Of(time: null), _log), backend);
        GroupJournal journal = new(_election, new PartitionGroup(_election));
        _list = new(token => _source(token), TimeSpan.FromMinutes(1), ElectionRuntime.Of(_clock), journal);
    }

    private string Problems => string.Join("; ", _election.Health.GetStatus().Problems.Select(each => each.Message));

    [Theory]
    [Trait("Category", "Liveness")]
    [InlineData("call")]
    [InlineData("enumerator")]
    [InlineData("task")]
    [InlineData("callback")]
    public async Task No_read_escapes_its_timeout(string blocked)
    {
        await StartAsync();
        TaskCompletionSource<CancellationToken> called = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _source = Hang;
        await StepAsync(_list.Refresh, timers: 1);
        CancellationToken read = await called.Task.WaitAsync(Eventually.Deadline);

        await AdvanceAsync(seconds: 10, timers: 1);
        (_list.IsStale, _changes).ShouldBe((true, 2));
        Problems.ShouldContain("does not respond");
        await AdvanceAsync(seconds: 50, timers: 1);
        Problems.ShouldContain("failed with TimeoutException");
        read.IsCancellationRequested.ShouldBeTrue();
        await ReadAsync(Tenants);

        (_list.IsStale, _changes).ShouldBe((false, 3));

        Task<IEnumerable<string>> Hang(CancellationToken token)
        {
            if (blocked == "callback") token.Register(() => Block());
            called.SetResult(token);
            if (blocked == "call") Block();
            return blocked == "enumerator" ? Task.FromResult(Tenants.Where(_ => Block())) : _never.Task;
        }
    }

    [Fact]
    public async Task A_list_that_shrinks_applies_after_three_reads_that_no_refresh_hastens()
    {
        await StartAsync();
        await ReadAsync(["acme"]);
        _clock.LastDueTime.ShouldBe(TimeSpan.FromSeconds(10));
        _clock.Advance(TimeSpan.FromSeconds(4));
        await ReadAsync(["acme"]);
        await ReadAsync(["acme", "new"]);
        _clock.LastDueTime.ShouldBe(TimeSpan.FromSeconds(6));
        await AdvanceAsync(seconds: 6, timers: 2);

        _list.Current.ShouldBe([.. Tenants, "new"]);
        (_list.IsStale, _list.BegunReads, _list.CurrentRead).ShouldBe((true, 5, 1));
        Problems.ShouldContain("has lost over half of its names");
        await AdvanceAsync(seconds: 10, timers: 2);
        _list.Current.ShouldBe(["acme", "new"]);
        _list.IsStale.ShouldBeFalse();
        await WarnsOnceAsync("has lost over half of its 3 names");
    }

    [Theory]
    [InlineData("duplicates, such as 'globex'")]
    [InlineData("the first is null")]
    [InlineData("The list of names is null")]
    [InlineData("more than 100000 names")]
    public async Task A_bad_list_is_logged_once_and_changes_nothing(string words)
    {
        await StartAsync();
        string[]? before = _list.Current;
        IEnumerable<string> bad = words switch
        {
            "duplicates, such as 'globex'" => [.. Tenants, "globex"],
            "the first is null" => [.. Tenants, null!],
            "The list of names is null" => null!,
            _ => Enumerable.Range(0, 1_000_000).Select(number => $"tenant{number}"),
        };

        await ReadAsync(bad);
        await ReadAsync(bad);

        _list.Current.ShouldBeSameAs(before);
        await WarnsOnceAsync(words);
    }

    public void Dispose()
    {
        _over.Cancel();
        _over.Dispose();
        _never.SetResult([]);
        _election.Dispose();
    }

    private static Func<CancellationToken, Task<IEnumerable<string>>> Returning(IEnumerable<string> names) =>
        _ => Task.FromResult(names);

    private bool Block() => _never.Task.Wait(Timeout.Infinite);

    private Task StartAsync() =>
        StepAsync(() => _list.Start(() => Interlocked.Increment(ref _changes), _over.Token), timers: 2);

    private Task ReadAsync(IEnumerable<string> names)
    {
        _source = Returning(names);
        return StepAsync(_list.Refresh, timers: 2);
    }

    private Task AdvanceAsync(int seconds, int timers) =>
        StepAsync(() => _clock.Advance(TimeSpan.FromSeconds(seconds)), timers);

    /// <summary>The list sets a timer whenever it waits: for a read, for a slow read, and in a pause.</summary>
    private Task StepAsync(Action step, int timers)
    {
        int expected = _clock.Timers + timers;
        step();
        return Eventually.IsTrueAsync("the list waits again", () => _clock.Timers >= expected);
    }

    private async Task WarnsOnceAsync(string words)
    {
        _election.Context.Log.GroupLeft("lists", "the end");
        await Eventually.IsTrueAsync(
            "the log is complete", () => _log.Lines.Any(line => line.Level == LogLevel.Information));
        _log.Lines.Where(line => line.Level >= LogLevel.Warning).Select(line => line.Text + line.Trace?.Message)
            .ShouldHaveSingleItem().ShouldContain(words);
    }

    private sealed class CountingClock : FakeTimeProvider
    {
        private int _timers;

        public int Timers => Volatile.Read(ref _timers);

        public TimeSpan LastDueTime { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            LastDueTime = dueTime;
            Interlocked.Increment(ref _timers);
            return timer;
        }
    }
}
