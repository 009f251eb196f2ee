using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Startup;

namespace Tenure.Application;

/// <summary>
/// A step that may do anything. It may be the one to create the application's database, in which its own lease is. Its version is
/// stored in a record, after it has returned.
/// </summary>
internal class UnfencedStep(
    HostedApplication application, string name, StartupStepOptions options, Func<IServiceProvider, CancellationToken, Task> step)
    : StartupStep(application.Name, name, options.Version, options.WaitTimeout)
{
    protected HostedApplication Application => application;

    public override async Task<StepState> ReadAsync(HostedElection hosted, LeaderElection candidate, CancellationToken cancellationToken)
    {
        await application.Database.CreateIfMissingAsync(hosted.Services, cancellationToken);
        return new(Version is not null && await new VersionRecord(candidate).HasAsync(Version, cancellationToken));
    }

    public override Task<WorkOutcome> ExecuteAsync(StepAttempt attempt) => attempt.Run.ExecuteAsync(async lost =>
    {
        LeaderElection candidate = attempt.Candidate;
        RetryPolicy retries = new() { MaxTime = WaitTimeout };
        if ((await candidate.Runtime.RetryAsync(token => ReadAsync(attempt.Hosted, candidate, token), retries, lost)).IsDone) return;
        ThrowIfOver();
        attempt.OnRunning();
        await RunAsWithoutTenureAsync(attempt.Hosted.Services, lost);

        // Code that returns after its cancellation may have left out a part of its work.
        ThrowIfOver();
        if (Version is null) return;
        await candidate.Runtime.RetryAsync(_ => new VersionRecord(candidate).AddAsync(Version, CancellationToken.None), retries, lost);

        void ThrowIfOver()
        {
            if (attempt.Run.IsCancelled || attempt.Run.Leadership.Remaining == TimeSpan.Zero) throw new OperationCanceledException(lost);
        }
    });

    /// <summary>This replica has connected before the step, which may have added an enum or an extension, here or on another.</summary>
    public override async Task OnSucceededAsync(HostedElection hosted, CancellationToken cancellationToken)
    {
        await using AsyncServiceScope scope = hosted.Services.CreateAsyncScope();
        foreach ((SqlProvider provider, DbConnection connection) in application.Database.ConnectionsIn(scope.ServiceProvider))
            await provider.ReloadTypesAsync(connection, cancellationToken);
    }

    /// <summary>
    /// Runs the step in a scope of the host, outside any leadership. The singletons and loops that a step creates outlive it, so they
    /// must not inherit its leadership.
    /// </summary>
    private async Task RunAsWithoutTenureAsync(IServiceProvider host, CancellationToken lost)
    {
        using IDisposable outside = RunFlow.Leave();
        await using AsyncServiceScope scope = host.CreateAsyncScope();
        await CaughtErrors.RunAsync(
            async () =>
            {
                using EmptyDatabaseQuery query = new();
                await step(scope.ServiceProvider, lost);
            },
            error => GuardRefusals.IsRefusal(error) ? "RunAtStartup has no token for a guarded table. Use SeedAtStartup." : null);
    }
}
