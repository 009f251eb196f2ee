namespace Tenure;

/// <summary>
/// Holds one object of each type that a higher layer keeps about its owner, as <c>HttpContext.Features</c> does. So that state
/// ends with its owner, which need not know these types.
/// </summary>
internal sealed class Features
{
    private object[] _items = [];

    public T? Find<T>()
        where T : class
    {
        foreach (object item in Volatile.Read(ref _items))
        {
            if (item is T found) return found;
        }

        return null;
    }

    /// <summary>Returns the object of this type. If there is none yet, that is the given one.</summary>
    public T GetOrAdd<T>(T created)
        where T : class
    {
        while (true)
        {
            object[] items = Volatile.Read(ref _items);
            if (Find<T>() is { } found) return found;
            if (Interlocked.CompareExchange(ref _items, [.. items, created], items) == items) return created;
        }
    }

    /// <summary>Returns the object of this type, which it creates on first use.</summary>
    public T Get<T>()
        where T : class, new() => Find<T>() ?? GetOrAdd(new T());
}
