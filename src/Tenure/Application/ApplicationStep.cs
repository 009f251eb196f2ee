using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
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

    /// <summary>This replica has connected before the step, which may have added an enum or an extension, here or on another.</summary>
    public override async Task OnSucceededAsync(HostedElection hosted, CancellationToken cancellationToken)
    {
        await using AsyncServiceScope scope = hosted.Services.CreateAsyncScope();
        foreach ((SqlProvider provider, DbConnection connection) in application.Database.ConnectionsIn(scope.ServiceProvider))
            await provider.ReloadTypesAsync(connection, cancellationToken);
    }
}
