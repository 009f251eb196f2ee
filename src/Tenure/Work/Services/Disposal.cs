namespace Tenure;

/// <summary>Disposes of services one after the other. An exception goes to a callback, and the remaining services follow.</summary>
internal static class Disposal
{
    public static async ValueTask RunAsync(IEnumerable<object>? services, Action<Exception> failed)
    {
        foreach (object service in services ?? [])
        {
            try
            {
                if (service is IAsyncDisposable asynchronous) await asynchronous.DisposeAsync().ConfigureAwait(false);
                else ((IDisposable)service).Dispose();
            }
            catch (Exception exception)
            {
                failed(exception);
            }
        }
    }
}
