using Microsoft.Extensions.Diagnostics.HealthChecks;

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
        WorkloadStatus workload = election.Health.GetStatus();
        IReadOnlyList<ElectionProblem> problems = workload.Problems;

        Dictionary<string, object> data = new() { ["election"] = election.Name, ["leads"] = token is not null };
        if (token is not null) data.Add("token", token.Value);
        bool isTakenOut = election.Context.Family.IsTakenOut;
        if (isTakenOut) data.Add("takenOut", true);
        if (problems.Count > 0) data.Add("problems", string.Join(',', problems.Select(problem => problem.Kind).Distinct()));
        if (workload.Warnings.Count > 0) data.Add("warnings", string.Join(',', workload.Warnings.Select(each => each.Kind).Distinct()));
        if (workload.Members is { } members) data.Add("spareVoters", members.Spare);
        foreach ((string key, object? value) in workload.Data)
        {
            if (value is not null) data.Add(key, value);
        }

        string role = $"'{election.Name}': {(isTakenOut ? "is taken out" : workload.Role ?? RoleOfCandidate(token))}";
        IEnumerable<string> messages = workload.ProblemsAndWarnings.Select(problem => problem.Message);
        string description = string.Join("; ", [role, .. messages, .. workload.Details]);
        if (workload.Members is not null) description += $"; {workload.Members.Describe(withLag: true)}";
        return Task.FromResult(new HealthCheckResult(StatusOf(problems, context), description, data: data));
    }

    private static HealthStatus StatusOf(IReadOnlyList<ElectionProblem> problems, HealthCheckContext context)
    {
        if (problems.Any(problem => problem.IsFatal)) return context.Registration.FailureStatus;
        return problems.All(problem => problem.IsTolerated) ? HealthStatus.Healthy : HealthStatus.Degraded;
    }

    private string RoleOfCandidate(long? token)
    {
        if (token is not null) return $"leads with token {token}";
        return election.Health.IsCampaigning || election.Health.WaitsForOtherKind ? "stands by" : "is not campaigning";
    }
}
