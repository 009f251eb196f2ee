using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests.HostedServices;

internal interface IPoller;

internal class Poller(ServiceTrace trace, string queue = "poller") : IHostedService, IPoller
{
    private readonly string _name = trace.Identify(queue);

    public virtual Task StartAsync(CancellationToken cancellationToken) => RecordAsync("start");

    public virtual Task StopAsync(CancellationToken cancellationToken) => RecordAsync("stop");

    protected async Task RecordAsync(string call)
    {
        await Task.Yield();
        Add(call);
    }

    protected void Add(string call) => trace.Add($"{call} {_name}");
}

internal sealed class DisposablePoller(ServiceTrace trace) : Poller(trace), IDisposable
{
    public void Dispose() => Add("dispose");
}

internal sealed class AsyncPoller(ServiceTrace trace) : Poller(trace), IAsyncDisposable
{
    public async ValueTask DisposeAsync() => await RecordAsync("dispose");
}

internal class Phased(ServiceTrace trace, string queue = "phased") : Poller(trace, queue), IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => RecordAsync("starting");

    public Task StartedAsync(CancellationToken cancellationToken) => RecordAsync("started");

    public Task StoppingAsync(CancellationToken cancellationToken) => RecordAsync("stopping");

    public Task StoppedAsync(CancellationToken cancellationToken) => RecordAsync("stopped");
}

internal sealed class FailsToStop(ServiceTrace trace) : Phased(trace)
{
    public override Task StopAsync(CancellationToken cancellationToken) => throw new FormatException();
}

internal sealed class Looper(ServiceTrace trace) : BackgroundService
{
    private readonly string _name = trace.Identify("looper");

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        trace.Add($"start {_name}");
        await Task.Delay(Timeout.Infinite, stoppingToken).SuppressThrowing();
        trace.Add($"stop {_name}");
    }
}

internal sealed class OneShot(ServiceTrace trace) : BackgroundService
{
    public override Task StopAsync(CancellationToken cancellationToken) => trace.AddAsync("stop");

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => trace.AddAsync("start once");
}

internal sealed class Decorator(IHostedService inner) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken) => inner.StartAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => inner.StopAsync(cancellationToken);
}
