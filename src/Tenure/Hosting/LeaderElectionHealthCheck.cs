using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tenure.Groups;
using Tenure.Jobs;

namespace Tenure;

/// <summary>
/// Reports whether the election works, as far as this process knows. A candidate that waits is as healthy as one that
/// leads. The check uses only what the candidate already knows, and waits for no request.
/// </summary>
internal sealed class LeaderElectionHealthCheck(LeaderElection election) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        election.Monitor.StartPolling();
        long? token = election.Health.Leadership?.Token.Number;
        JobReport? job = election.Health.Job?.Report();
        ElectionProblem[] problems = [.. election.Health.Problems(), .. job?.Problems() ?? []];
        Dictionary<string, object> data = new() { ["election"] = election.Name, ["leads"] = token is not null };
        if (token is not null) data.Add("token", token.Value);
        if (problems.Length > 0) data.Add("problems", string.Join(',', problems.Select(problem => problem.Kind)));
        foreach ((string key, object? value) in job?.Data() ?? [])
        {
            if (value is not null) data.Add(key, value);
        }

        GroupMonitor? group = election.Health.Group;
        if (group is not null) (data["members"], data["partitions"]) = (group.Members, group.Running);
        bool waits = election.Health.IsCampaigning || election.Health.OtherKind is not null;
        string role = group?.Role
            ?? (token is not null ? $"leads with token {token}" : waits ? "stands by" : "is not campaigning");
        string description = string.Join(
            "; ", [$"'{election.Name}': {role}", .. problems.Select(problem => problem.Message), .. job?.Describe() ?? []]);
        HealthStatus status = problems.Any(problem => problem.IsFatal) ? context.Registration.FailureStatus
            : problems.Length > 0 ? HealthStatus.Degraded
            : HealthStatus.Healthy;
        return Task.FromResult(new HealthCheckResult(status, description, data: data));
    }
}
