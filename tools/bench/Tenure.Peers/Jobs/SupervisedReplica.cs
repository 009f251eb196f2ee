using System.Diagnostics;
using System.Text.Json;

namespace Tenure.Peers.Jobs;

/// <summary>Keeps one replica running: it replaces a process that was killed or shut down, and resumes a paused one.</summary>
internal sealed class SupervisedReplica(ReplicaSettings settings, string assembly, CancellationToken cancellationToken) : IDisposable
{
    private readonly Lock _gate = new();
    private TaskCompletionSource _nextReady = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isDisposed;

    /// <summary>Called when a run has reached a planned deployment.</summary>
    public required Action<SupervisedReplica> DeploymentDue { get; init; }

    public Process Process { get; private set; } = null!;

    /// <summary>The timestamp at which <see cref="Process"/> was started.</summary>
    public long StartedAt { get; private set; }

    /// <summary>Fails if a process exits by itself.</summary>
    public Task Supervision { get; private set; } = Task.CompletedTask;

    public Task StartAsync() => UntilReadyAsync(() => Supervision = SuperviseAsync());

    /// <summary>Shuts the process down as its library intends, and returns when a new one is ready.</summary>
    public Task ReplaceAsync() => UntilReadyAsync(() => Send(Replica.ShutDown));

    public void Send(string command)
    {
        try
        {
            lock (_gate) Process.StandardInput.WriteLine(command);
        }
        catch (IOException)
        {
            // A fault has just killed it.
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Process?.Kill();
        }
    }

    private async Task UntilReadyAsync(Action begin)
    {
        Task ready = Volatile.Read(ref _nextReady).Task;
        begin();
        await await Task.WhenAny(ready, Supervision).WaitAsync(ReplicaGroup.StartTimeout, cancellationToken);
    }

    private async Task SuperviseAsync()
    {
        for (ReplicaSettings next = settings; TryStart(next); next = next with { IsFirst = false })
        {
            bool isExitPlanned = false;
            while (await Process.StandardOutput.ReadLineAsync(cancellationToken) is { } line)
            {
                isExitPlanned |= line is nameof(Signal.Kill) or Replica.ShutDown;
                if (line == nameof(Signal.Terminate)) DeploymentDue(this);
                if (line == Replica.Ready)
                    Interlocked.Exchange(ref _nextReady, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
                if (line != nameof(Signal.Stop)) continue;
                await Task.Delay(ReplicaGroup.Pause, cancellationToken);
                Processes.Send(Process.Id, Signal.Continue);
            }

            if (!isExitPlanned && !_isDisposed)
                throw new InvalidOperationException($"A replica of {settings.Scheduler} has exited.");
        }
    }

    private bool TryStart(ReplicaSettings next)
    {
        lock (_gate)
        {
            if (_isDisposed) return false;
            StartedAt = Stopwatch.GetTimestamp();

            // This project turns the concurrent collector and PGO off, but memory and bursts need an application's defaults.
            string pgo = $"DOTNET_TieredPGO={(next.Workload.Burst is null ? 0 : 1)}";
            string[] command = ["dotnet", assembly, "replica", JsonSerializer.Serialize(next)];
            Process = Processes.Start("env", ["DOTNET_gcConcurrent=1", pgo, .. command]);
            return true;
        }
    }
}
