namespace Tenure;

/// <summary>The problems that were raised and have neither expired nor been cleared; at most one of each kind.</summary>
internal sealed class ProblemSet(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _raised = [];

    /// <summary>Replaces the problem of the same kind.</summary>
    /// <param name="problem">What has happened.</param>
    /// <param name="lifetime">If its cause remains, it is raised again within this time. Null keeps it until it is cleared.</param>
    public void Raise(ElectionProblem problem, TimeSpan? lifetime = null)
    {
        Entry entry = new(problem, time.GetTimestamp(), lifetime ?? TimeSpan.MaxValue);
        lock (_gate) _raised[problem.Kind] = entry;
    }

    /// <summary>Extends the lifetime of a problem whose cause cannot recur for this time.</summary>
    public void Prolong(string kind, TimeSpan pause)
    {
        lock (_gate)
        {
            if (_raised.GetValueOrDefault(kind) is { } entry && entry.Lifetime < TimeSpan.MaxValue)
                _raised[kind] = entry with { Lifetime = entry.Lifetime + pause };
        }
    }

    public void Clear(string kind)
    {
        lock (_gate) _raised.Remove(kind);
    }

    public ElectionProblem? Find(string kind)
    {
        Entry? entry;
        lock (_gate) entry = _raised.GetValueOrDefault(kind);
        return entry is not null && time.GetElapsedTime(entry.RaisedAt) < entry.Lifetime ? entry.Problem : null;
    }

    private sealed record Entry(ElectionProblem Problem, long RaisedAt, TimeSpan Lifetime);
}
