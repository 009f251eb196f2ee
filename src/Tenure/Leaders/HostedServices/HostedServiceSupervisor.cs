using System.Runtime.CompilerServices;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>
/// Runs one hosted service in each leadership of a host. A host starts a service only once, so many cannot start twice. Such a
/// service is replaced if possible, and is reported in any case.
/// </summary>
internal sealed class HostedServiceSupervisor(HostedElection hosted, HostedServiceSource source)
{
    private readonly ConditionalWeakTable<IHostedService, ServiceFlags> _flags = [];
    private ServiceActivity? _activity;
    private bool _hasWarned;

    private string Name => source.Type.Name;

    /// <summary>Ends only with an exception: that of the service, or the cancellation.</summary>
    public async Task RunAsync(WorkScope scope, CancellationToken lost)
    {
        HostedServiceOrder order = new(hosted, source, scope.Leadership, lost);
        scope.Own(order);
        HostedServiceRun run = CreateRun(source.Get(scope));
        ServiceFlags flags = _flags.GetValue(run.Service, service => new(service));
        try
        {
            if (!flags.WasStarted)
            {
                await StartNewAsync(run, flags, lost);
            }
            else if (await RestartAsync(run, flags, lost) is not IdleEvidence.None and var evidence)
            {
                if (HostedServiceSource.CreateReplacement(scope, run.Service) is { } replacement)
                    run = await ReplaceAsync(run, CreateRun(replacement), lost);
                else await GiveUpAsync(run, evidence, lost);
            }
            else if (flags.FindStuck() is { } flag)
            {
                // A flag's meaning is unknown, so the service may work, and is not replaced.
                await ReportDuringAsync(
                    $"{Name} may not have started again, because its field {flag} is as its first leadership left it. "
                    + "Reset that field, or do not register the service as a singleton",
                    () => run.WaitAsync(Timeout.InfiniteTimeSpan, lost));
            }

            await run.WaitAsync(Timeout.InfiniteTimeSpan, lost);
        }
        finally
        {
            if (flags.WasStarted) flags.OnStopping();
        }

        HostedServiceRun CreateRun(IHostedService service)
        {
            scope.Run?.ThrowIfGivenUp();
            HostedServiceRun created = new(service, order, hosted.Election.Options.DrainTimeout);
            scope.Own(created);
            return created;
        }
    }

    /// <summary>An error of another system, which a retry may overcome, has another type or an inner exception.</summary>
    private static bool RefusesRestart(HostedServiceRun run, Exception exception) =>
        exception.InnerException is null && (exception is ObjectDisposedException or OperationCanceledException
            || (!run.HasStarted && exception is InvalidOperationException or ThreadStateException));

    private static bool IsInherited(Func<CancellationToken, Task> method) => method.Method.DeclaringType == typeof(BackgroundService);

    private async Task StartNewAsync(HostedServiceRun run, ServiceFlags flags, CancellationToken lost)
    {
        await run.StartAsync(lost);
        flags.OnStarted();
        if (_activity is null)
        {
            _activity = new(run.Service, lost);
            return;
        }

        IdleEvidence evidence = await ObserveAsync(run, lost);
        string problem = $"{Name} has ended at once, although it ran until the end of an earlier leadership. If its stop closes "
            + "a singleton that it uses, add CreatePerLeadership for that singleton";
        if (evidence == IdleEvidence.Weak) hosted.Logger.ServiceDidNotRestart(hosted.Name, problem);
        if (evidence == IdleEvidence.Strong) await ReportDuringAsync(problem, () => run.WaitAsync(Timeout.InfiniteTimeSpan, lost));
    }

    private async Task<IdleEvidence> RestartAsync(HostedServiceRun run, ServiceFlags flags, CancellationToken lost)
    {
        bool hasOwnLifecycle = !IsInherited(run.Service.StartAsync) || !IsInherited(run.Service.StopAsync);
        if (hasOwnLifecycle && !_hasWarned) hosted.WorkServices.Logger.SingletonRestarted(hosted.Name, Name);
        _hasWarned = true;
        flags.OnRestarting();
        try
        {
            await run.StartAsync(lost);
            return await ObserveAsync(run, lost);
        }
        catch (Exception exception) when (!lost.IsCancellationRequested && RefusesRestart(run, exception))
        {
            hosted.Logger.ServiceDidNotRestart(hosted.Name, $"{Name} threw an exception when it was started again", exception);
            return IdleEvidence.Strong;
        }
    }

    private async Task<IdleEvidence> ObserveAsync(HostedServiceRun run, CancellationToken lost)
    {
        await run.WaitAsync(ServiceActivity.SettlingTime, lost);
        IdleEvidence evidence = _activity?.Inspect(run.Service) ?? IdleEvidence.None;
        lost.ThrowIfCancellationRequested();
        return evidence;
    }

    /// <summary>Returns only if the replacement finishes too. Then that is the service's nature, and no problem.</summary>
    private async Task<HostedServiceRun> ReplaceAsync(HostedServiceRun idle, HostedServiceRun replacement, CancellationToken lost)
    {
        string problem = $"the singleton {Name} cannot start twice, so a new one runs, but other services still get the stopped one. "
            + "Remove its AddSingleton, or let StartAsync renew what StopAsync ends";
        await ReportDuringAsync(problem, async () =>
        {
            // What cannot start twice often cannot stop twice either.
            await idle.DisposeAsync().AsTask().SuppressThrowing();
            await replacement.StartAsync(lost);
            if (await ObserveAsync(replacement, lost) != IdleEvidence.Weak) await replacement.WaitAsync(Timeout.InfiniteTimeSpan, lost);
        });
        _activity = null;
        return replacement;
    }

    /// <summary>A failure lets another replica lead. It also ends the election's other works, so it needs strong evidence.</summary>
    private Task GiveUpAsync(HostedServiceRun idle, IdleEvidence evidence, CancellationToken lost)
    {
        string problem = $"{Name} has not started again, and its registration cannot create another one. Register it with "
            + "AddHostedService and a factory that creates it, or let StartAsync renew what StopAsync ends";
        return evidence == IdleEvidence.Strong
            ? throw new InvalidOperationException($"{problem}.")
            : ReportDuringAsync(problem, () => idle.WaitAsync(Timeout.InfiniteTimeSpan, lost));
    }

    private async Task ReportDuringAsync(string problem, Func<Task> wait)
    {
        hosted.Logger.ServiceDidNotRestart(hosted.Name, problem);
        // Like a hang, and unlike a failure, this problem does not expire.
        hosted.Election.Health.WorkHangs(problem);
        try
        {
            await wait();
        }
        finally
        {
            hosted.Election.Health.HungWorkEnded();
        }
    }
}
