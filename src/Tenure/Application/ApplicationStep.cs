using Tenure.Startup;

namespace Tenure.Application;

/// <summary>A step that may be the one to create the application's database, in which its own lease is.</summary>
internal class ApplicationStep(
    HostedApplication application, string name, StartupStepOptions options, Func<IServiceProvider, CancellationToken, Task> step)
    : UnfencedStep(application.Name, name, options.Version, options.WaitTimeout, step)
{
    protected HostedApplication Application => application;

    public override async Task<StepState> ReadAsync(HostedElection hosted, LeaderElection candidate, CancellationToken cancellationToken)
    {
        await application.Database.CreateIfMissingAsync(hosted.Services, cancellationToken);
        return await base.ReadAsync(hosted, candidate, cancellationToken);
    }
}
