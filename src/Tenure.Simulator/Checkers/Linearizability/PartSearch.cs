using Tenure.Simulator.Histories;

namespace Tenure.Simulator.Checkers.Linearizability;

/// <summary>The search in one part of a history: see <see cref="LinearizabilityChecker"/>.</summary>
internal sealed class PartSearch
{
    private readonly List<KeyValueOperation> _completed;
    private readonly KeyValueOperation[] _open;

    /// <summary>
    /// For each completed operation, the earliest return of it and all later ones. An operation that comes before it
    /// must have begun by then.
    /// </summary>
    private readonly TimeSpan[] _mustBeginBy;

    private readonly HashSet<Point> _tried = [];
    private int _stepsLeft;

    public PartSearch(List<KeyValueOperation> part, int maxSteps)
    {
        _completed = RevisionOrder.Of(part);
        _open = [.. part.Where(operation => operation.Response is null && operation.Request.Then.Concat(operation.Request.Otherwise)
            .Any(step => step.Kind is not KeyStepKind.Get))];
        _stepsLeft = maxSteps;

        _mustBeginBy = new TimeSpan[_completed.Count + 1];
        _mustBeginBy[^1] = TimeSpan.MaxValue;
        for (int i = _completed.Count - 1; i >= 0; i--)
            _mustBeginBy[i] = _completed[i].Returned < _mustBeginBy[i + 1] ? _completed[i].Returned : _mustBeginBy[i + 1];
    }

    /// <summary>Whether the search stopped before it had tried everything.</summary>
    public bool IsExhausted => _stepsLeft <= 0;

    /// <summary>The response that no order could explain.</summary>
    public string Explanation { get; private set; } = "";

    /// <summary>Returns true if an order explains every response.</summary>
    public bool Run()
    {
        Stack<Point> points = new();
        points.Push(new Point(0, Selection.None(_open.Length), KeyModel.Empty, 0));
        int furthest = -1;
        while (points.TryPop(out Point point))
        {
            if (point.Completed == _completed.Count) return true;
            if (!_tried.Add(point)) continue;
            if (--_stepsLeft <= 0) return false;
            if (point.Completed > furthest)
            {
                furthest = point.Completed;
                Explanation = $"no order of operations explains the response to: {_completed[furthest]}";
            }

            // The stack is used from its end. So the completed operation is tried before all operations with an unknown
            // result.
            for (int i = _open.Length - 1; i >= 0; i--)
                if (WithOpen(point, i) is { } before) points.Push(before);
            if (WithCompleted(point) is { } next) points.Push(next);
        }

        return false;
    }

    private Point? WithCompleted(in Point point)
    {
        if (Room(point) < 0) return null;
        KeyModel? model = point.Model.After(_completed[point.Completed], out _);
        return model is null ? null : new Point(point.Completed + 1, point.Taken, model, 0);
    }

    /// <summary>An operation without a response takes effect at this point. Returns null if it would change nothing.</summary>
    private Point? WithOpen(in Point point, int index)
    {
        KeyValueOperation operation = _open[index];
        if (point.Taken.Has(index) || operation.Invoked > _mustBeginBy[point.Completed] || Room(point) < 1) return null;
        KeyModel model = point.Model.After(operation, out bool changed)!;
        return changed ? new Point(point.Completed, point.Taken.With(index), model, point.Between + 1) : null;
    }

    /// <summary>
    /// How many more changes are possible between the last completed operation and the next, because of the revisions.
    /// </summary>
    private long Room(in Point point)
    {
        KeyValueOperation next = _completed[point.Completed];
        long last = point.Completed == 0 ? 0 : _completed[point.Completed - 1].Response!.Revision;
        return next.Response!.Revision - last - (RevisionOrder.HasChanged(next) ? 1 : 0) - point.Between;
    }

    /// <summary>
    /// A state of the search: how many responses are explained, which operations without a response took effect, and the
    /// resulting model.
    /// </summary>
    /// <param name="Between">How many operations without a response took effect since the last completed one.</param>
    private readonly record struct Point(int Completed, Selection Taken, KeyModel Model, int Between);

    /// <summary>A set of operations without a response.</summary>
    private sealed class Selection : IEquatable<Selection>
    {
        private readonly ulong[] _bits;

        private Selection(ulong[] bits) => _bits = bits;

        public static Selection None(int count) => new(new ulong[(count + 63) / 64]);

        public bool Has(int index) => (_bits[index / 64] >> (index % 64) & 1) == 1;

        public Selection With(int index)
        {
            ulong[] bits = [.. _bits];
            bits[index / 64] |= 1UL << (index % 64);
            return new Selection(bits);
        }

        public bool Equals(Selection? other) => other is not null && _bits.AsSpan().SequenceEqual(other._bits);

        public override bool Equals(object? obj) => Equals(obj as Selection);

        public override int GetHashCode()
        {
            HashCode hash = default;
            foreach (ulong bits in _bits) hash.Add(bits);
            return hash.ToHashCode();
        }
    }
}
