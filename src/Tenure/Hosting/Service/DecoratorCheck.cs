using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// Finds each <see cref="WorkloadService"/> that the host knows only through a decorator. It runs as a validation of options,
/// which the host makes before it starts any service, and which no decorator hides.
/// </summary>
internal sealed class DecoratorCheck(IServiceProvider host)
{
    private readonly ConcurrentQueue<WorkloadService> _created = [];

    public static void AddTo(IServiceCollection services) => services.AddSingleton<DecoratorCheck>()
        .AddOptions<Trigger>().Configure<DecoratorCheck>((_, check) => check.Run()).ValidateOnStart();

    public WorkloadService Watch(WorkloadService service)
    {
        _created.Enqueue(service);
        return service;
    }

    private void Run()
    {
        WorkloadService[] known;
        try
        {
            // The host has not created its services yet, so this call fills the queue.
            known = [.. host.GetServices<IHostedService>().OfType<WorkloadService>()];
        }
        catch (OptionsValidationException)
        {
            // The host meets the same error itself, and would otherwise report it twice.
            return;
        }

        foreach (WorkloadService hidden in _created.Except(known)) hidden.OnDecorated();
    }

    private sealed class Trigger;
}
