using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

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
        // The host has not created its services yet, so this call fills the queue.
        WorkloadService[] known = [.. host.GetServices<IHostedService>().OfType<WorkloadService>()];
        foreach (WorkloadService hidden in _created.Except(known)) hidden.OnDecorated();
    }

    private sealed class Trigger;
}
