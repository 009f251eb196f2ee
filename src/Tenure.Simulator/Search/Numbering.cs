namespace Tenure.Simulator.Search;

/// <summary>
/// Gives numbers to objects by their keys. Objects with the same key have the same number, and only the first is
/// stored.
/// </summary>
internal sealed class Numbering<TKey, TThing>
    where TKey : notnull
{
    private readonly List<TThing> _things = [];
    private readonly Dictionary<TKey, int> _numbers = [];

    public TThing this[int number] => _things[number];

    public int NumberOf(TKey key, TThing thing)
    {
        if (_numbers.TryGetValue(key, out int number)) return number;

        number = _things.Count;
        _things.Add(thing);
        _numbers.Add(key, number);
        return number;
    }
}
