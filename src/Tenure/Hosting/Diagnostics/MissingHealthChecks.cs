using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>Adds a health check for each election for which the application has added none.</summary>
internal sealed class MissingHealthChecks(IServiceProvider services) : IPostConfigureOptions<HealthCheckServiceOptions>
{
    private const string Tag = "tenure";

    public void PostConfigure(string? name, HealthCheckServiceOptions options)
    {
        // The framework compares the names of checks without case, but the names of elections may differ only in it.
        HashSet<string> own = [.. options.Registrations.Select(check => check.Name)];
        HashSet<string> taken = new(own, StringComparer.OrdinalIgnoreCase);
        foreach (Registration election in Registration.AllIn(services))
        {
            string usual = $"{election.Workload?.HealthCheckPrefix ?? IWorkload.ElectionPrefix}-{election.Name}";
            if (own.Contains(usual) || services.GetKeyedService<OwnHealthCheck>(election.Name) is not null) continue;
            string free = usual;
            for (int number = 2; !taken.Add(free); number++) free = $"{usual}-{number}";
            options.Registrations.Add(new HealthCheckRegistration(
                free, provider => new LeaderElectionHealthCheck(provider.Election(election.Name)), failureStatus: null, [Tag]));
        }
    }
}

/// <summary>In the container, with an election's name as its key, it shows that the application has added that check itself.</summary>
internal sealed class OwnHealthCheck;
