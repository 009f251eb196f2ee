using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using Tenure.Replicas;

namespace Tenure;

/// <summary>
/// Takes this host out of all its elections, jobs and groups, and puts it back. The container has one. The configuration's key
/// <c>Tenure:TakenOut</c> does the same, at the start and whenever its value changes. Only that key outlasts a restart.
/// </summary>
public sealed class TenureReplica : IDisposable
{
    private const string Key = "Tenure:TakenOut";

    private readonly Lock _gate = new();
    private readonly Dictionary<HostedElection, Task> _running = [];
    private readonly ILogger _logger;
    private readonly IDisposable? _reloads;
    private CancellationTokenSource _changed = new();
    private volatile bool _isTakenOut;
    private bool? _configured;

    internal TenureReplica(IServiceProvider services)
    {
        _logger = services.GetRequiredService<ILogger<LeaderElection>>();
        if (services.GetService<IConfiguration>() is not { } configuration) return;
        if (!TryFollow(configuration)) throw new BrokenOptionsException(Key, typeof(TenureReplica), [$"{Key} must be true or false."]);
        _reloads = ChangeToken.OnChange(configuration.GetReloadToken, () =>
        {
            if (!TryFollow(configuration)) _logger.SettingIgnored(Key);
        });
    }

    /// <summary>Whether this host is taken out. Its work may still be ending.</summary>
    public bool IsTakenOut => _isTakenOut;

    /// <summary>
    /// Ends this host's work as a graceful stop does, and starts none until <see cref="PutBack"/>. The host still forwards requests. The
    /// call returns when all work has ended. In a work or a routed request, it does not wait, because the handover waits for the caller.
    /// </summary>
    /// <param name="cancellationToken">Stops the wait, but not the handover.</param>
    public Task TakeOutAsync(CancellationToken cancellationToken = default)
    {
        lock (_gate)
        {
            Set(isTakenOut: true, "the application");
            return RunContext.Current is null ? Task.WhenAll(_running.Values).WaitAsync(cancellationToken) : Task.CompletedTask;
        }
    }

    /// <summary>Lets this host take part again, as after its start. It does not wait for that.</summary>
    public void PutBack() => Set(isTakenOut: false, "the application");

    void IDisposable.Dispose() => _reloads?.Dispose();

    /// <param name="requester">Is only logged.</param>
    internal void Set(bool isTakenOut, string requester)
    {
        lock (_gate)
        {
            if (_isTakenOut == isTakenOut) return;
            _isTakenOut = isTakenOut;
            foreach (HostedElection hosted in _running.Keys) hosted.Election.Context.Family.IsTakenOut = true;
            _ = Interlocked.Exchange(ref _changed, new()).CancelAsync();
        }

        if (isTakenOut) _logger.ReplicaTakenOut(requester);
        else _logger.ReplicaPutBack(requester);
    }

    /// <summary>Runs a workload while this host takes part, and its observer otherwise.</summary>
    internal async Task RunAsync(HostedElection hosted, IWorkload workload, CancellationToken stopping)
    {
        if (hosted.Registration.ObservesOnly || !workload.Leads) await workload.RunAsync(hosted, stopping);
        else while (await RunUntilChangeAsync(hosted, workload, stopping)) stopping.ThrowIfCancellationRequested();
    }

    /// <summary>Returns false if the workload has ended by itself.</summary>
    private async Task<bool> RunUntilChangeAsync(HostedElection hosted, IWorkload workload, CancellationToken stopping)
    {
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        (bool IsTakenOut, CancellationToken Changed) state;
        lock (_gate)
        {
            state = (_isTakenOut, _changed.Token);
            hosted.Election.Context.Family.IsTakenOut = _isTakenOut;
            if (!_isTakenOut) _running[hosted] = ended.Task;
        }

        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping, state.Changed);
        try
        {
            await (state.IsTakenOut ? workload.ObserveAsync(hosted, over.Token) : workload.RunAsync(hosted, over.Token));
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            // The caller finds out whether the host stops.
        }
        finally
        {
            lock (_gate) _running.Remove(hosted);
            ended.SetResult();
        }

        return over.IsCancellationRequested;
    }

    /// <summary>A missing key changes nothing: a file that is being replaced must not put an idle slot back for a moment.</summary>
    private bool TryFollow(IConfiguration configuration)
    {
        string? text = configuration[Key];
        if (string.IsNullOrEmpty(text)) return true;
        if (!bool.TryParse(text, out bool isTakenOut)) return false;
        if (_configured != isTakenOut) Set(isTakenOut, Key);
        _configured = isTakenOut;
        return true;
    }
}
