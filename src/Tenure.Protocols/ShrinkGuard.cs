namespace Tenure.Protocols;

/// <summary>
/// Holds back a list that has lost over half of its names, until three reads in a row are equal. A database that is being
/// restored, or a cache that is being filled, returns such a list without an error.
/// </summary>
internal sealed class ShrinkGuard
{
    public const int EqualReads = 3;

    private HashSet<string>? _suspect;
    private int _reads;

    public bool IsHolding => _suspect is not null;

    public bool Accepts(IReadOnlyCollection<string> present, IEnumerable<string> read)
    {
        HashSet<string> names = [.. read];
        bool hasShrunk = present.Count(name => !names.Contains(name)) * 2 > present.Count;
        _reads = _suspect?.SetEquals(names) == true ? _reads + 1 : 1;
        _suspect = hasShrunk && _reads < EqualReads ? names : null;
        return _suspect is null;
    }
}
