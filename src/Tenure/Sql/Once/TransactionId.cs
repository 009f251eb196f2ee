namespace Tenure;

/// <summary>
/// The random id of a tick's transaction. Its upper bits are those of the previous id, so they identify the job's database, also
/// in a backup. Earlier versions replace all bits, and the database then counts as another one.
/// </summary>
internal static class TransactionId
{
    private const int RandomBits = 39;

    /// <param name="previous">The stored id with its sign; 0 if there is none.</param>
    public static long After(long previous) => previous == 0
        ? Random.Shared.NextInt64(1, long.MaxValue)
        : ((long)DatabaseOf(previous) << RandomBits) | Random.Shared.NextInt64(1, 1L << RandomBits);

    public static int DatabaseOf(long id) => (int)(Math.Abs(id) >> RandomBits);
}
