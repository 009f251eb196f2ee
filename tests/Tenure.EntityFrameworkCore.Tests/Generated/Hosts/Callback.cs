namespace Tenure.EntityFrameworkCore.Tests.Generated;

internal static class Callback
{
    /// <summary>Runs code as the thread of a message broker's client does: without the caller's execution context.</summary>
    public static Task RunAsync(Func<Task> code)
    {
        using (ExecutionContext.SuppressFlow()) return Task.Run(code);
    }
}
