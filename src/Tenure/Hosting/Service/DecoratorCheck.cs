using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// Finds each <see cref="WorkloadService"/> that the host knows only through a decorator. It is a startup validator, which the host
/// calls before it starts any service, and which no decorator hides.
/// </summary>
internal sealed class DecoratorCheck(IServiceProvider host) : IAsyncStartupValidator
{
    private readonly ConcurrentQueue<WorkloadService> _created = [];

    /// <summary>Call it after <see cref="EarlyChecks.AddTo"/>, because the check creates the hosted services, which read options.</summary>
    public static void AddTo(IServiceCollection services) => services.AddSingleton<DecoratorCheck>()
        .AddSingleton<IAsyncStartupValidator>(provider => provider.GetRequiredService<DecoratorCheck>());

    public WorkloadService Watch(WorkloadService service)
    {
        _created.Enqueue(service);
        return service;
    }

    public Task ValidateAsync(CancellationToken cancellationToken)
    {
        WorkloadService[] known;
        try
        {
            // The host has not created its services yet, so this call fills the queue.
            known = [.. host.GetServices<IHostedService>().OfType<WorkloadService>()];
        }
        catch (Exception exception) when (exception.GetBaseException() is OptionsValidationException)
        {
            // The host meets the same error itself, and would otherwise report it twice.
            return Task.CompletedTask;
        }

        foreach (WorkloadService hidden in _created.Except(known)) hidden.OnDecorated();
        return Task.CompletedTask;
    }
}
