using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>Checks that precede the start of any service, and so any startup step. The host runs them when it validates options.</summary>
internal sealed class EarlyChecks(IServiceProvider host)
{
    private Action? _checks;

    public static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(EarlyChecks))) return;
        services.AddSingleton<EarlyChecks>().AddOptions<Trigger>().Configure<EarlyChecks>((_, checks) => checks.Run()).ValidateOnStart();
    }

    /// <summary>For a part that is configured after the container is built. An exception fails the host's startup.</summary>
    public void Add(Action check) => _checks += check;

    private void Run()
    {
        if (DocumentTool.IsRunning) return;
        // The creation of a candidate refuses a missing backend. Without work, that would first happen in a request.
        foreach (Registration election in Registration.AllIn(host).Where(each => each.Connect is null))
            host.GetKeyedService<ILeaderElection>(election.Name);
        _checks?.Invoke();
    }

    private sealed class Trigger;
}
