namespace Tenure;

/// <summary>
/// Keeps the library's continuations off the caller's <see cref="SynchronizationContext"/>. A caller that blocks on
/// one of our tasks would otherwise wait for itself. <c>ConfigureAwait(false)</c> cannot do this job, because it also
/// leaves the task scheduler of the elections, or the simulator's.
/// </summary>
internal static class CallerContext
{
    /// <summary>
    /// Call it first in an <c>async</c> method, and in an iterator also after each <c>yield</c>. It covers all that the
    /// method calls. The runtime restores the caller's context when the method returns its task, so it must not be
    /// called from a method that is not <c>async</c>.
    /// </summary>
    public static void Leave() => SynchronizationContext.SetSynchronizationContext(null);
}
