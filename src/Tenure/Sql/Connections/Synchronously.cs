namespace Tenure;

/// <summary>
/// Lets the synchronous methods of an ORM use <see cref="SqlFence"/>, which is asynchronous. The work begins on the caller's thread,
/// because most calls never wait, and one that blocks in the driver would otherwise hold a second thread. It continues on the thread
/// pool, because the caller's synchronization context or task scheduler may have only the thread that waits here.
/// </summary>
internal static class Synchronously
{
    public static void Run(Func<Task> action) => Begin(action).Unwrap().GetAwaiter().GetResult();

    public static T Run<T>(Func<Task<T>> function) => Begin(function).Unwrap().GetAwaiter().GetResult();

    private static Task<T> Begin<T>(Func<T> work)
    {
        // Tenure's own connections must not enlist in a TransactionScope that belongs to the caller's thread.
        if (SessionFence.IsInScope) return Task.Run(work);
        SynchronizationContext? context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        Task<T> beginning = new(work, TaskCreationOptions.DenyChildAttach);
        beginning.RunSynchronously(TaskScheduler.Default);
        SynchronizationContext.SetSynchronizationContext(context);
        return beginning;
    }
}
