using System.Collections.Concurrent;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Judges a trial by the rows that the database has committed. It never asks Tenure or reads its tables.</summary>
internal sealed class Judge(Lane lane, int trial)
{
    private readonly ConcurrentQueue<Write> _writes = [];
    private readonly ConcurrentDictionary<Place, List<string>> _firstReads = [];
    private int _count;

    public ConcurrentQueue<(string Check, string Detail)> Violations { get; } = [];

    public Write Add(Author author, Place place, string table, Effect? effect)
    {
        Write write = new(trial, Interlocked.Increment(ref _count), author, place, table, effect);
        _writes.Enqueue(write);
        return write;
    }

    public void Report(string check, string detail) => Violations.Enqueue((check, detail));

    public void NextRunHasRead(Place place, List<string> labels) => _firstReads[place] = labels;

    /// <summary>Reads at once, because a later attempt could supply the missing effect.</summary>
    public async Task TickSucceededAsync(Place place)
    {
        if (!(await CommittedAsync(place)).Any(write => write.Effect?.IsOfTick == true))
            Report("one-effect", $"The tick has succeeded in {place} without an effect.");
    }

    public async Task CheckAsync()
    {
        foreach (IGrouping<Place, Write> sent in _writes.GroupBy(write => write.Place))
        {
            Write[] committed = await CommittedAsync(sent.Key);
            // A row that is there now, and that the read did not see, was committed after it.
            if (_firstReads.TryGetValue(sent.Key, out List<string>? seen))
                ReportAny("stale-write", committed.Where(write => write.Author == Author.First && !seen.Contains(write.Label)));

            Write[] missing = [.. sent.Except(committed)];
            ReportAny("lost-write", missing.Where(write => write.IsAcknowledged));
            ReportAny("whole-effect", committed.Where(write => write.Effect is { MayBePartial: false } effect
                && (!effect.IsComplete || missing.Any(other => other.Effect == effect && other.HasReturned))));

            Write[] ofTick = [.. committed.Where(write => write.Effect?.IsOfTick == true)];
            if (ofTick.DistinctBy(write => write.Effect).Count() > 1) ReportAny("one-effect", ofTick);
        }
    }

    private void ReportAny(string check, IEnumerable<Write> writes)
    {
        if (string.Join(' ', writes.Select(write => write.Label)) is not "" and var labels) Report(check, labels);
    }

    private async Task<Write[]> CommittedAsync(Place place)
    {
        HashSet<string> labels = await lane.ReadAsync(place, trial);
        return [.. _writes.Where(write => labels.Contains(write.Label))];
    }
}
