using Tenure.Simulator.Histories;

namespace Tenure.Simulator.Checkers.Linearizability;

/// <summary>
/// The expected content of the keys: the sequential model with which histories are compared. It never changes, and
/// equal models behave in the same way.
/// </summary>
internal sealed class KeyModel : IEquatable<KeyModel>
{
    /// <summary>The revision of a write whose response was lost.</summary>
    private const long Unknown = -1;

    public static readonly KeyModel Empty = new([], []);

    private readonly SortedDictionary<string, KeyView> _keys;
    private readonly SortedSet<long> _endedLeases;

    private KeyModel(SortedDictionary<string, KeyView> keys, SortedSet<long> endedLeases) => (_keys, _endedLeases) = (keys, endedLeases);

    /// <summary>
    /// Returns the model after an operation, and how many revisions the operation needed. Returns null if the model
    /// would have given another response. An operation without a response may have had any result.
    /// </summary>
    public KeyModel? After(KeyValueOperation operation, out bool changed)
    {
        changed = false;
        KeyValueResponse? response = operation.Response;
        if (response is { IsRefused: true }) return NamesEndedLease(operation.Request.Then) ? this : null;

        bool holds = operation.Request.Conditions.All(
            condition => (_keys.GetValueOrDefault(condition.Key)?.Version ?? 0) == condition.Version);
        if (response is not null && response.Succeeded != holds) return null;

        IReadOnlyList<KeyStep> steps = holds ? operation.Request.Then : operation.Request.Otherwise;
        if (response is not null && response.Steps.Count != steps.Count) return null;
        // A put with an ended lease is refused together with the whole request. If there was a response, the request was
        // not refused.
        if (NamesEndedLease(steps)) return response is null ? this : null;

        Draft draft = new(this, response?.Revision ?? Unknown);
        for (int i = 0; i < steps.Count; i++)
            if (!draft.Take(steps[i], response?.Steps[i])) return null;
        changed = draft.HasChanged;
        return draft.Result;
    }

    private bool NamesEndedLease(IReadOnlyList<KeyStep> steps) =>
        steps.Any(step => step.Kind == KeyStepKind.Put && _endedLeases.Contains(step.Lease));

    public bool Equals(KeyModel? other) =>
        other is not null
        && _keys.Keys.SequenceEqual(other._keys.Keys)
        && _keys.Values.SequenceEqual(other._keys.Values)
        && _endedLeases.SequenceEqual(other._endedLeases);

    public override bool Equals(object? obj) => Equals(obj as KeyModel);

    public override int GetHashCode()
    {
        HashCode hash = default;
        foreach (KeyView view in _keys.Values) hash.Add(view.Version);
        hash.Add(_keys.Count);
        return hash.ToHashCode();
    }

    /// <summary>The steps of one operation. The first change copies the model.</summary>
    private sealed class Draft(KeyModel from, long revision)
    {
        private SortedDictionary<string, KeyView> _keys = from._keys;
        private SortedSet<long> _endedLeases = from._endedLeases;
        private bool _isCopy;

        /// <summary>Whether a key has changed, which creates a revision.</summary>
        public bool HasChanged { get; private set; }

        public KeyModel Result => _isCopy ? new KeyModel(_keys, _endedLeases) : from;

        public bool Take(KeyStep step, StepResponse? response) => step.Kind switch
        {
            KeyStepKind.Get => response is null || Get(step.Key, response.Value.Found),
            KeyStepKind.Put => Put(step),
            KeyStepKind.Delete => Delete(step.Key, response),
            _ => End(step.Lease),
        };

        /// <summary>Checks a get. If the revision of a key was unknown, the first get that sees it sets it.</summary>
        private bool Get(string key, KeyView? found)
        {
            KeyView? expected = _keys.GetValueOrDefault(key);
            if (expected is null || found is null) return expected == found;
            KeyView learnt = expected with
            {
                CreateRevision = expected.CreateRevision == Unknown ? found.CreateRevision : expected.CreateRevision,
                ModRevision = expected.ModRevision == Unknown ? found.ModRevision : expected.ModRevision,
            };
            if (learnt != found) return false;
            if (learnt != expected) Change()[key] = learnt;
            return true;
        }

        private bool Put(KeyStep put)
        {
            KeyView? before = _keys.GetValueOrDefault(put.Key);
            Change()[put.Key] = new KeyView(put.Value, before?.CreateRevision ?? revision, revision, (before?.Version ?? 0) + 1, put.Lease);
            HasChanged = true;
            return true;
        }

        private bool Delete(string key, StepResponse? response)
        {
            bool isThere = _keys.ContainsKey(key);
            if (response is not null && response.Value.Deleted != (isThere ? 1 : 0)) return false;
            if (!isThere) return true;
            Change().Remove(key);
            HasChanged = true;
            return true;
        }

        private bool End(long lease)
        {
            string[] attached = [.. _keys.Where(pair => pair.Value.Lease == lease).Select(pair => pair.Key)];
            SortedDictionary<string, KeyView> keys = Change();
            foreach (string key in attached) keys.Remove(key);
            _endedLeases.Add(lease);
            HasChanged |= attached.Length > 0;
            return true;
        }

        private SortedDictionary<string, KeyView> Change()
        {
            if (_isCopy) return _keys;
            _isCopy = true;
            _keys = new SortedDictionary<string, KeyView>(from._keys, StringComparer.Ordinal);
            _endedLeases = [.. from._endedLeases];
            return _keys;
        }
    }
}
