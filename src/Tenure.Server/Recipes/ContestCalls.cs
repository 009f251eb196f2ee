using Tenure.Store;

namespace Tenure.Server.Recipes;

/// <summary>
/// Counts this member's open calls for each participant's key. Calls with the same lease share a place, and only the
/// last one that ends may withdraw it.
/// </summary>
internal sealed class ContestCalls
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Bytes, (int Count, Revision Written)> _open = [];

    public void Begin(Bytes key)
    {
        lock (_lock)
        {
            (int count, Revision newest) = _open.GetValueOrDefault(key);
            _open[key] = (count + 1, newest);
        }
    }

    /// <summary>Returns the newest write to withdraw if this call was the last, and otherwise null.</summary>
    /// <param name="written">The revision of this call's write; none if the call has won, or has never waited.</param>
    public Revision? End(Bytes key, Revision written)
    {
        lock (_lock)
        {
            _open.Remove(key, out (int Count, Revision Written) calls);
            Revision newest = written > calls.Written ? written : calls.Written;
            if (calls.Count == 1) return newest;
            _open.Add(key, (calls.Count - 1, newest));
            return null;
        }
    }
}
