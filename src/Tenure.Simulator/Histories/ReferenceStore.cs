using Tenure.Store;

namespace Tenure.Simulator.Histories;

/// <summary>
/// The correct content of the keys after the committed commands. It is calculated in another way than in the real
/// store, with only a sorted table. It supports the commands that simulated clients use.
/// </summary>
internal sealed class ReferenceStore
{
    private readonly SortedDictionary<string, KeyView> _keys = new(StringComparer.Ordinal);
    private readonly SortedSet<long> _leases = [];
    private readonly List<KeyChange> _changes = [];
    private readonly ReferenceRules _rules = new();
    private bool _isFull;

    public long Revision { get; private set; } = 1;

    /// <summary>Whether the caller may request a command, and no alarm forbids it.</summary>
    public bool Allows(Caller? caller, Command command) => _rules.Allows(caller, KeysOf(command)) && !(_isFull && NeedsSpace(command));

    /// <summary>The revision of a key's last change, 0 if there is no such key, and null if the caller may not read it.</summary>
    public long? Read(Caller caller, string key) => _rules.Allows(caller, [key]) ? _keys.GetValueOrDefault(key)?.ModRevision ?? 0 : null;

    /// <summary>Executes a command if it is allowed, and returns its changes in order.</summary>
    public IReadOnlyList<KeyChange> Apply(Caller? caller, Command command)
    {
        _changes.Clear();
        if (!Allows(caller, command)) return [];
        switch (command)
        {
            case AccessCommand change:
                _rules.Apply(change);
                break;
            case AlarmCommand alarm:
                _isFull = alarm.Raises;
                break;
            case LeaseGrantCommand grant:
                _leases.Add(grant.Lease.Value);
                break;
            case LeaseRevokeCommand revoke when _leases.Remove(revoke.Lease.Value):
                foreach (string key in KeysOf(revoke.Lease).ToArray()) Delete(key);
                break;
            case Operation operation when IsAccepted(operation):
                Run(operation);
                break;
        }

        if (_changes.Count > 0) Revision++;
        return [.. _changes];
    }

    private static bool NeedsSpace(Command command) => command is PutCommand or LeaseGrantCommand
        || (command is TransactionCommand transaction && transaction.Success.Concat(transaction.Failure).Any(NeedsSpace));

    private IEnumerable<string>? KeysOf(Command command) => command switch
    {
        PutCommand put => KeysOf(put.Lease).Append(put.Key.ToString()),
        LeaseRevokeCommand revoke => KeysOf(revoke.Lease),
        LeaseGrantCommand => [],
        _ => null,
    };

    private IEnumerable<string> KeysOf(LeaseId lease) =>
        lease == LeaseId.None ? [] : _keys.Where(pair => pair.Value.Lease == lease.Value).Select(pair => pair.Key);

    private bool IsAccepted(Operation operation) => operation switch
    {
        PutCommand put => (put.Lease == LeaseId.None || _leases.Contains(put.Lease.Value))
            && (!put.IgnoreValue || _keys.ContainsKey(put.Key.ToString())),
        TransactionCommand transaction => Branch(transaction).All(IsAccepted),
        _ => true,
    };

    private IReadOnlyList<Operation> Branch(TransactionCommand transaction) =>
        transaction.Comparisons.All(Holds) ? transaction.Success : transaction.Failure;

    private void Run(Operation operation)
    {
        switch (operation)
        {
            case PutCommand put:
                string key = put.Key.ToString();
                KeyView? before = _keys.GetValueOrDefault(key);
                string value = put.IgnoreValue ? before!.Value : put.Value.ToString();
                _keys[key] = new KeyView(
                    value,
                    before?.CreateRevision ?? Revision + 1,
                    Revision + 1,
                    (before?.Version ?? 0) + 1,
                    put.Lease.Value);
                _changes.Add(new KeyChange(Revision + 1, key, value));
                break;
            case DeleteRangeCommand delete:
                foreach (string deleted in In(delete.Range).ToArray()) Delete(deleted);
                break;
            case TransactionCommand transaction:
                foreach (Operation step in Branch(transaction)) Run(step);
                break;
        }
    }

    private void Delete(string key)
    {
        _keys.Remove(key);
        _changes.Add(new KeyChange(Revision + 1, key, null));
    }

    private bool Holds(Comparison comparison)
    {
        KeyView? view = _keys.GetValueOrDefault(comparison.Range.Start.ToString());
        if (comparison.Target == ComparisonTarget.Value) return view?.Value == comparison.Value.ToString();
        long actual = comparison.Target switch
        {
            ComparisonTarget.Version => view?.Version ?? 0,
            ComparisonTarget.CreateRevision => view?.CreateRevision ?? 0,
            ComparisonTarget.ModRevision => view?.ModRevision ?? 0,
            _ => view?.Lease ?? 0,
        };
        return comparison.Operator switch
        {
            ComparisonOperator.Equal => actual == comparison.Number,
            ComparisonOperator.Greater => actual > comparison.Number,
            ComparisonOperator.Less => actual < comparison.Number,
            _ => actual != comparison.Number,
        };
    }

    private IEnumerable<string> In(KeyRange range) =>
        range.IsSingleKey
            ? _keys.Keys.Where(key => key == range.Start.ToString())
            : _keys.Keys.Where(key => string.CompareOrdinal(key, range.Start.ToString()) >= 0
                && (range.IsUnbounded || string.CompareOrdinal(key, range.End.ToString()) < 0));
}
