using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Tenure.Groups;

/// <summary>Fails until <see cref="GroupMonitor.IsReady"/>, with the reasons of the election's check.</summary>
internal sealed class GroupReadinessCheck(LeaderElection election) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (election.Health.Monitors.Any(monitor => monitor is GroupMonitor { IsReady: true }))
            return Task.FromResult(HealthCheckResult.Healthy($"'{election.Name}': is ready"));

        IEnumerable<string> reasons = election.Health.GetStatus().Problems.Select(problem => problem.Message);
        string description = string.Join("; ", reasons.Prepend($"'{election.Name}': is not ready"));
        return Task.FromResult(new HealthCheckResult(context.Registration.FailureStatus, description));
    }
}
