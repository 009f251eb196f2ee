using Tenure.Cli.Processes;
using Tenure.Lab.Demo.Events;

namespace Tenure.Lab.Demo.Workers;

/// <summary>The demo's side of a worker process.</summary>
internal sealed class WorkerProcess(string name, IReadOnlyList<string> arguments, Action<DemoEvent> onEvent) : IAsyncDisposable
{
    private Child? _process;
    private bool _isEndWanted;

    public string Name => name;

    public async Task StartAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        _isEndWanted = false;
        _process = await Child.StartAsync(["demo-worker", "--name", name, .. arguments], line => onEvent(DemoJson.Read(line)));
        _ = ReportEndAsync(_process);
    }

    /// <summary>Sends the worker a <see cref="WorkerOrder"/>.</summary>
    public void Order(string order) => _process!.Notify(order);

    public void Continue() => _process!.Send(Signal.Continue);

    public Task KillAsync()
    {
        _isEndWanted = true;
        return _process!.KillAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _isEndWanted = true;
        if (_process is not null) await _process.DisposeAsync();
    }

    /// <summary>
    /// Reports a worker that ends by itself. Without this report a scene would notice it much later, and nobody would
    /// know the reason.
    /// </summary>
    private async Task ReportEndAsync(Child process)
    {
        await process.WaitForExitAsync();
        if (!_isEndWanted) onEvent(new Acted(DemoAction.Ended, name, process.Errors) { At = Chronicle.Seconds(TimeProvider.System) });
    }
}
