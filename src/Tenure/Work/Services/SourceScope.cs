using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>The services of one read of a source. As for a work, its token is cancelled before anything is disposed of.</summary>
internal sealed class SourceScope(AsyncServiceScope container, ElectionContext context) : IOwningScope, IKeyedServiceProvider
{
    private static readonly TimeSpan SlowDisposal = TimeSpan.FromSeconds(10);

    private readonly Stack<object> _owned = [];

    // Never disposed of: that would drop the callbacks which have not run yet.
    private readonly CancellationTokenSource _ended = new();

    public IServiceProvider ServiceProvider => field ??= AutofacProvider.Wrap(this, container.ServiceProvider);

    /// <summary>Reads a list for a <see cref="ListPoller{T}"/>, which limits the time.</summary>
    /// <param name="hosted">The election.</param>
    /// <param name="read">Must enumerate the source's result, which may be a query that needs the scope.</param>
    /// <param name="abandoned">Cancelled when the poller no longer waits.</param>
    /// <exception cref="SourceFailedException">The source has failed.</exception>
    public static async Task<IEnumerable<T>> ReadAsync<T>(
        HostedElection hosted, Func<IServiceProvider, CancellationToken, Task<T[]>> read, CancellationToken abandoned)
    {
        SourceScope scope = new(hosted.Services.CreateAsyncScope(), hosted.Election.Context);
        abandoned.Register(scope._ended.Cancel);
        T[] items;
        try
        {
            items = await read(scope.ServiceProvider, scope._ended.Token);
        }
        catch (Exception exception)
        {
            throw new SourceFailedException(exception, scope.EndAsync());
        }

        await scope.EndAsync();
        return items;
    }

    public void Own(object disposable) => _owned.Push(disposable);

    public object? GetService(Type serviceType) =>
        serviceType == typeof(IOwningScope) ? this : container.ServiceProvider.GetService(serviceType);

    public object? GetKeyedService(Type serviceType, object? serviceKey) =>
        container.ServiceProvider.GetKeyedService(serviceType, serviceKey);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        container.ServiceProvider.GetRequiredKeyedService(serviceType, serviceKey);

    private async Task EndAsync()
    {
        // A disposal may block, and the source may have ended within a callback of its token.
        await context.Runtime.SwitchToThreadPool();
        await using ITimer slow = context.Runtime.StartTimer(
            SlowDisposal, () => context.Failures.For(context.Name).DisposalHangs(context.Name, "a read of a source", SlowDisposal));
        try
        {
            await context.Runtime.CancelWorkAsync(_ended);
        }
        catch (Exception exception)
        {
            Report(exception);
        }

        await Disposal.RunAsync(_owned, Report);
        await Disposal.RunAsync([container], Report);
    }

    /// <summary>A source only reads, so its list is complete although its disposal fails.</summary>
    private void Report(Exception exception)
    {
        if (exception is not OperationCanceledException) context.Failures.For(exception).DisposalThrew(context.Name, exception);
    }
}

/// <summary>Carries a source's exception to its poller at once, while the disposal of the source's scope goes on.</summary>
internal sealed class SourceFailedException(Exception failure, Task disposal) : Exception(failure.Message, failure)
{
    public Task Disposal => disposal;
}
