using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>
/// Runs one hosted service in each leadership of a host. A host starts a service only once, so many cannot start twice. Such a
/// service is reported. It is replaced only on strong evidence, because a wrong guess would run its work twice.
/// </summary>
internal sealed class HostedServiceSupervisor(HostedElection hosted, HostedServiceSource source)
{
    /// <summary>The service that has started last. Only a singleton comes again.</summary>
    private readonly WeakReference _started = new(null);

    private ServiceActivity? _activity;
    private bool _hasWarned;

    private string Name => source.Type.DisplayName();

    /// <summary>Ends only with an exception: that of the service, or the cancellation.</summary>
    public async Task RunAsync(WorkScope scope, CancellationToken lost)
    {
        HostedServiceOrder order = new(hosted, source, scope.Leadership, lost);
        scope.Own(order);
        HostedServiceRun run = CreateRun(source.Get(scope));
        if (_started.Target != run.Service)
        {
            await StartNewAsync(run, lost);
        }
        else if (await RestartAsync(run, lost) is var evidence && evidence == IdleEvidence.Strong)
        {
            IHostedService replacement = HostedServiceSource.CreateReplacement(scope, run.Service) ?? throw Irreplaceable();
            await ReplaceAsync(run, CreateRun(replacement), lost);
        }
        else if (evidence == IdleEvidence.Weak)
        {
            await ReportEndAsync(run, isProblem: HasOwnLifecycle(run.Service), lost);
        }

        await run.WaitForEndAsync(lost);

        HostedServiceRun CreateRun(IHostedService service)
        {
            scope.Run?.ThrowIfGivenUp();
            HostedServiceRun created = new(service, order, hosted.Election.Options.DrainTimeout, scope.Run?.EndPolicy);
            scope.Own(created);
            return created;
        }
    }

    private static bool HasOwnLifecycle(IHostedService service) => !IsInherited(service.StartAsync) || !IsInherited(service.StopAsync);

    private static bool IsInherited(Func<CancellationToken, Task> method) => method.Method.DeclaringType == typeof(BackgroundService);

    private async Task StartNewAsync(HostedServiceRun run, CancellationToken lost)
    {
        await run.StartAsync(lost);
        _started.Target = run.Service;
        if (_activity is null)
        {
            _activity = new(run.Service, lost);
            return;
        }

        IdleEvidence evidence = await ObserveAsync(run, lost);
        if (evidence != IdleEvidence.None) await ReportEndAsync(run, isProblem: evidence == IdleEvidence.Strong, lost);
    }

    /// <summary>A plain <see cref="BackgroundService"/> that returns may be a one-time task which was interrupted before.</summary>
    private async Task ReportEndAsync(HostedServiceRun run, bool isProblem, CancellationToken lost)
    {
        string problem = $"{Name} has ended at once, although it ran until the end of an earlier leadership. If its stop closes a "
            + "queue or a singleton that it uses, renew that in StartAsync, or add CreatePerLeadership for it";
        if (isProblem) await ReportDuringAsync(problem, () => run.WaitForEndAsync(lost));
        else hosted.Logger.ServiceDidNotRestart(hosted.Name, problem);
    }

    private async Task<IdleEvidence> RestartAsync(HostedServiceRun run, CancellationToken lost)
    {
        if (HasOwnLifecycle(run.Service) && !_hasWarned) hosted.WorkServices.Logger.SingletonRestarted(hosted.Name, Name);
        _hasWarned = true;
        await run.StartAsync(lost);
        return await ObserveAsync(run, lost);
    }

    private async Task<IdleEvidence> ObserveAsync(HostedServiceRun run, CancellationToken lost)
    {
        await run.WaitAsync(ServiceActivity.SettlingTime, lost);
        IdleEvidence evidence = _activity?.Inspect(run.Service) ?? IdleEvidence.None;
        lost.ThrowIfCancellationRequested();
        return evidence;
    }

    private Task ReplaceAsync(HostedServiceRun idle, HostedServiceRun replacement, CancellationToken lost) => ReportDuringAsync(
        $"the singleton {Name} cannot start twice, so a new one runs, but other services still get the stopped one. "
        + "Remove its AddSingleton, or let StartAsync renew what StopAsync ends",
        async () =>
        {
            // What cannot start twice often cannot stop twice either.
            await idle.DisposeAsync().AsTask().SuppressThrowing();
            await replacement.StartAsync(lost);
            await replacement.WaitForEndAsync(lost);
        });

    /// <summary>A failure lets another replica lead.</summary>
    private InvalidOperationException Irreplaceable() => new(
        $"{Name} has not started again, and its registration cannot create another one. Register it with "
        + "AddHostedService and a factory that creates it, or let StartAsync renew what StopAsync ends.");

    private async Task ReportDuringAsync(string problem, Func<Task> wait)
    {
        hosted.Logger.ServiceDidNotRestart(hosted.Name, problem);
        Task waiting = wait();
        // Like a hang, and unlike a failure, this problem does not expire. It replaces the report of a return, whose cause it names.
        hosted.Election.Health.WorkHangs(problem);
        try
        {
            await waiting;
        }
        finally
        {
            hosted.Election.Health.HungWorkEnded();
        }
    }
}
