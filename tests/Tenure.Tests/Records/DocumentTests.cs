using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Records;

namespace Tenure.Tests.Records;

/// <summary>When an update pauses after a refused write.</summary>
public sealed class DocumentTests
{
    private readonly StandInRecord _stored = new();
    private readonly CountedTimers _time = new();
    private readonly TextDocument _document;

    public DocumentTests()
    {
        ElectionContext context = new("work", new LeaderElectionOptions(), ElectionRuntime.Of(_time), NullLogger.Instance);
        _document = new TextDocument(new ServiceRecord(context, _stored, default));
    }

    [Fact]
    public async Task A_conflict_applies_the_change_to_the_new_state_without_a_pause()
    {
        await _document.UpdateAsync(
            async seen =>
            {
                if (seen.State.Length < 3) await _document.TryWriteAsync(seen.State + "a", seen.Version, default);
                return seen.State + "b";
            },
            default);

        (await _document.ReadAsync(default)).State.ShouldBe("aaab");
        _time.Count.ShouldBe(0);
    }

    [Fact]
    public async Task A_store_that_refuses_its_own_version_gets_a_pause_before_each_retry()
    {
        int writes = 0;
        _stored.Refuses = () => ++writes <= 2;

        await _document.UpdateAsync(seen => seen.State + "b", default);

        (await _document.ReadAsync(default)).State.ShouldBe("b");
        _time.Count.ShouldBe(2);
    }

    private sealed class TextDocument(IVersionedObject record) : Document<string>(record)
    {
        protected override string Missing => "";

        protected override string Parse(ReadOnlySpan<byte> content) => Encoding.UTF8.GetString(content);

        protected override byte[] Serialize(string state) => Encoding.UTF8.GetBytes(state);
    }

    /// <summary>Its timers fire at once.</summary>
    private sealed class CountedTimers : TimeProvider
    {
        public int Count { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Count++;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
