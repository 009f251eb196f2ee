namespace Tenure.Node.Tls;

/// <summary>
/// Keeps a log readable. A caller that is refused usually tries again at once, and each reason is then logged only once
/// a minute. At most 100 reasons are logged in that time.
/// </summary>
internal sealed class RecentWords(TimeProvider time)
{
    private const int Max = 100;
    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _loggedAt = [];

    /// <summary>Whether the text was not logged within the last minute.</summary>
    public bool IsNew(string text)
    {
        lock (_gate)
        {
            if (_loggedAt.TryGetValue(text, out long then) && time.GetElapsedTime(then) < Silence) return false;
            foreach (string old in _loggedAt.Keys.Where(key => time.GetElapsedTime(_loggedAt[key]) >= Silence).ToArray())
                _loggedAt.Remove(old);
            if (_loggedAt.Count == Max) return false;
            _loggedAt[text] = time.GetTimestamp();
            return true;
        }
    }
}
