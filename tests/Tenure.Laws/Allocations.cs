namespace Tenure.Laws;

/// <summary>Measures small allocations, for which one reading of the thread's counter is not exact enough.</summary>
/// <remarks>
/// A reading depends on other tests. The first call in a process also initializes types. And a background collection counts the
/// unused rest of the thread's allocation buffer, which adds up to 8 KB.
/// </remarks>
public static class Allocations
{
    public const int Readings = 3;

    /// <summary>Returns the fewest bytes that one of <see cref="Readings"/> calls allocates on this thread.</summary>
    public static long Of(Action repeatable)
    {
        long fewest = long.MaxValue;
        for (int call = 0; call < Readings; call++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            repeatable();
            fewest = Math.Min(fewest, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        return fewest;
    }
}
