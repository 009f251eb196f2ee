using System.Diagnostics;

namespace Tenure.Peers.Partitions;

/// <summary>When each member ran each partition. Reports of different processes may arrive in any order.</summary>
internal sealed class OwnerHistory(int partitions)
{
    private const long Never = long.MaxValue;

    private readonly List<Run>[] _runs = [.. Enumerable.Range(0, partitions).Select(_ => new List<Run>())];
    private readonly Lock _gate = new();

    /// <summary>How many times the work of any partition has started.</summary>
    public int Starts => Read(runs => runs.Sum(list => list.Count));

    /// <summary>How many runs started before the previous run of their partition had ended.</summary>
    public int Overlaps => CountChanges((previous, next) => next.Start < previous.End);

    /// <summary>How many runs have no higher token than the previous run of their partition.</summary>
    public int FallenTokens => CountChanges((previous, next) => next.Token <= previous.Token);

    public long[] LatestTokens => Read(runs => runs.Select(list => list[^1].Token).ToArray());

    /// <summary>The owner of each partition, or -1.</summary>
    public int[] Owners => Read(runs => runs.Select(list => list is [.., { End: Never } last] ? last.Member : -1).ToArray());

    /// <summary>The time from the first start of any partition until each has started once.</summary>
    public TimeSpan StartSpan =>
        Read(runs => Stopwatch.GetElapsedTime(runs.Min(list => list[0].Start), runs.Max(list => list[0].Start)));

    /// <summary>The partitions whose run on this member has not ended.</summary>
    public int[] RunningOn(int member) => Read(runs => Enumerable.Range(0, runs.Length)
        .Where(partition => runs[partition].Exists(run => run.Member == member && run.End == Never)).ToArray());

    public void Start(int partition, int member, long token, long time)
    {
        lock (_gate)
        {
            List<Run> runs = _runs[partition];
            runs.Insert(runs.FindLastIndex(run => run.Start <= time) + 1, new Run(member, token, time));
        }
    }

    /// <summary>Ends the member's run of the partition, if it has one.</summary>
    public void End(int partition, int member, long time)
    {
        lock (_gate) _runs[partition].Find(run => run.Member == member && run.End == Never)?.End = time;
    }

    /// <summary>For each of these partitions, the time from the end of this member's run to the next start.</summary>
    public TimeSpan[] GapsAfter(int member, IEnumerable<int> owned) => Read(runs => owned.Select(partition =>
    {
        int index = runs[partition].FindLastIndex(run => run.Member == member);
        return Stopwatch.GetElapsedTime(runs[partition][index].End, runs[partition][index + 1].Start);
    }).ToArray());

    private int CountChanges(Func<Run, Run, bool> matches) =>
        Read(runs => runs.Sum(list => list.Zip(list.Skip(1), matches).Count(isMatch => isMatch)));

    private T Read<T>(Func<List<Run>[], T> read)
    {
        lock (_gate) return read(_runs);
    }

    private sealed record Run(int Member, long Token, long Start)
    {
        public long End { get; set; } = Never;
    }
}
