namespace Tenure;

/// <summary>
/// Lets the synchronous methods of an ORM use <see cref="SqlFence"/>, which is asynchronous. The work runs on the thread pool,
/// because the caller's synchronization context may have only the thread that waits here.
/// </summary>
internal static class Synchronously
{
    public static void Run(Func<Task> action) => Task.Run(action).GetAwaiter().GetResult();

    public static T Run<T>(Func<Task<T>> function) => Task.Run(function).GetAwaiter().GetResult();
}
